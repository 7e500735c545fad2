package terrane.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/// A package that was moved cannot load a sealed jar beside its AOT cache.
class SealedJarsTest {
    @Test
    void onlyTheJarThatThePackageUnsealsIsSealed() throws IOException {
        var sealed = new ArrayList<String>();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                try (var jar = new JarFile(entry)) {
                    if (jar.getManifest() != null && seals(jar.getManifest())) {
                        sealed.add(new File(entry).getName().replaceAll("-\\d.*", ""));
                    }
                }
            }
        }

        assertThat(sealed).as("unseal the others in bin/package too").containsExactly("xz");
    }

    private static boolean seals(Manifest manifest) {
        return seals(manifest.getMainAttributes())
                || manifest.getEntries().entrySet().stream()
                        .anyMatch(each -> each.getKey().endsWith("/") && seals(each.getValue()));
    }

    private static boolean seals(Attributes attributes) {
        return "true".equalsIgnoreCase(attributes.getValue(Attributes.Name.SEALED));
    }
}
