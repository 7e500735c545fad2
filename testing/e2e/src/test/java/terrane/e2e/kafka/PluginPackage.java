package terrane.e2e.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

/// A folder laid out as `bin/package` does it, with the real `bin/terrane` and the classes of this
/// build, and a login module that is in no jar but its own.
record PluginPackage(Path root) {
    static final String JAAS = "example.VaultLogin required;";

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    static PluginPackage make(Path root) throws IOException {
        Files.copy(
                Path.of(System.getProperty("terrane.root"), "bin/terrane"),
                Files.createDirectories(root.resolve("bin")).resolve("terrane"),
                StandardCopyOption.COPY_ATTRIBUTES);
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("runtime/bin")).resolve("java"),
                LoggedProcess.JAVA);
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Arrays.stream(CLASS_PATH.split(File.pathSeparator, -1))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        var jar = Files.createDirectories(root.resolve("lib")).resolve("terrane.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return new PluginPackage(root);
    }

    /// Puts a jar into `plugins` whose module logs in as this user.
    void addLoginModule(String user) throws IOException {
        var source =
                """
                package example;
                import java.util.Map;
                import javax.security.auth.Subject;
                import javax.security.auth.callback.CallbackHandler;
                import org.apache.kafka.common.security.plain.PlainLoginModule;
                public class VaultLogin extends PlainLoginModule {
                    public void initialize(
                            Subject who, CallbackHandler h, Map<String, ?> s, Map<String, ?> o) {
                        super.initialize(who, h, s, Map.of("username", "%s", "password", "%s"));
                    }
                }
                """
                        .formatted(user, SecuredKafka.PASSWORD);
        var file = Files.writeString(root.resolve("VaultLogin.java"), source);
        var classes = root.resolve("classes").toString();
        var jar = Files.createDirectories(root.resolve("plugins")).resolve("vault.jar");
        run("javac", "-proc:none", "-cp", CLASS_PATH, "-d", classes, file.toString());
        run("jar", "--create", "--file", jar.toString(), "-C", classes, ".");
    }

    private static void run(String tool, String... arguments) {
        assertThat(
                        ToolProvider.findFirst(tool)
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .isZero();
    }

    LoggedProcess start(String name, List<String> arguments, Map<String, String> variables)
            throws IOException {
        var command = new ArrayList<>(List.of(root.resolve("bin/terrane").toString()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command);
        builder.environment().remove("TERRANE_PLUGINS");
        builder.environment().putAll(variables);
        return LoggedProcess.start(root.resolve(name + ".log"), builder);
    }
}
