package terrane.wire.tls;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/// A certificate authority of a cluster's own: a folder with `authority.pem` and `authority.key`.
/// It makes certificates with the JDK's `keytool`.
public final class CertificateAuthority {
    private static final String AUTHORITY = "authority";
    private static final String NODE = "node";

    /// Protects a file that exists only while `keytool` runs, in a folder that others cannot read.
    private static final String PASSWORD = "temporary";

    private final Path folder;

    private CertificateAuthority(Path folder) {
        this.folder = folder;
    }

    /// Opens the authority in a folder, or creates one there.
    ///
    /// @throws TerraneException.Rejected if its files cannot be used
    public static CertificateAuthority open(Path folder) throws InterruptedException {
        var authority = new CertificateAuthority(folder);
        if (!Files.exists(authority.certificate())) {
            authority.create();
        }
        return authority;
    }

    /// What clients need to trust every certificate of this authority.
    public Path certificate() {
        return folder.resolve(AUTHORITY + ".pem");
    }

    private Path key() {
        return folder.resolve(AUTHORITY + ".key");
    }

    /// The files of a certificate and its key, as `tls.certificate` and `tls.key` take them.
    public record Issued(Path certificate, Path key) {}

    private void create() throws InterruptedException {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the folder " + folder, e);
        }
        withKeyStore(store -> {
            keytool(
                    store,
                    "-alias",
                    AUTHORITY,
                    "-dname",
                    "CN=Terrane cluster authority",
                    "-validity",
                    "3650",
                    "-ext",
                    "bc:c=ca:true,pathlen:0",
                    "-ext",
                    "ku:c=keyCertSign,cRLSign");
            save(load(store), AUTHORITY, certificate(), key());
        });
    }

    /// Makes a certificate for a node. It replaces an older one with the same name.
    ///
    /// @param hosts names and IP addresses by which others reach the node; the first one names the
    ///   files
    public Issued issue(List<String> hosts) throws InterruptedException {
        for (var host : hosts) {
            if (!host.matches("[\\w.:-]+")) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "%s is no host name or IP address (example: frontend-0 10.0.0.7)",
                        TerraneException.quoted(host));
            }
        }
        var name = hosts.getFirst().replace(':', '_');
        var issued = new Issued(folder.resolve(name + ".pem"), folder.resolve(name + ".key"));
        var names =
                hosts.stream()
                        .map(host -> (isAddress(host) ? "ip:" : "dns:") + host)
                        .collect(Collectors.joining(","));
        var authority = CertificateFiles.identity(certificate(), key());
        withKeyStore(store -> {
            var signer = KeyStore.getInstance("PKCS12");
            signer.load(null, null);
            signer.setKeyEntry(
                    AUTHORITY,
                    authority.key(),
                    PASSWORD.toCharArray(),
                    authority.chain().toArray(Certificate[]::new));
            try (var out = Files.newOutputStream(store)) {
                signer.store(out, PASSWORD.toCharArray());
            }
            keytool(
                    store,
                    "-alias",
                    NODE,
                    "-signer",
                    AUTHORITY,
                    "-dname",
                    "CN=" + hosts.getFirst(),
                    "-validity",
                    "825",
                    "-ext",
                    "san=" + names,
                    "-ext",
                    "eku=serverAuth,clientAuth");
            save(load(store), NODE, issued.certificate(), issued.key());
        });
        return issued;
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    private interface KeyStoreUse {
        void run(Path store) throws GeneralSecurityException, IOException, InterruptedException;
    }

    private static void withKeyStore(KeyStoreUse use) throws InterruptedException {
        try {
            var temporary = Files.createTempDirectory("terrane-certificate");
            var store = temporary.resolve("store.p12");
            try {
                use.run(store);
            } finally {
                Files.deleteIfExists(store);
                Files.delete(temporary);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write a certificate", e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK can make certificates", e);
        }
    }

    private static void keytool(Path store, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.add("-J-XX:TieredStopAtLevel=1"); // it ends soon
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
        command.addAll(List.of("-storepass", PASSWORD));
        command.addAll(Arrays.asList(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "keytool of the JDK could not make the certificate: %s",
                    output.strip());
        }
    }

    private static KeyStore load(Path store) throws GeneralSecurityException, IOException {
        var loaded = KeyStore.getInstance("PKCS12");
        try (var in = Files.newInputStream(store)) {
            loaded.load(in, PASSWORD.toCharArray());
        }
        return loaded;
    }

    private static void save(KeyStore store, String alias, Path certificate, Path key)
            throws GeneralSecurityException, IOException {
        var text = new StringBuilder();
        for (var each : store.getCertificateChain(alias)) {
            text.append(pem("CERTIFICATE", each.getEncoded()));
        }
        var secret = (PrivateKey) store.getKey(alias, PASSWORD.toCharArray());
        // First the key, which nobody else may read at any moment.
        Files.deleteIfExists(key);
        Files.createFile(
                key,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(key, pem("PRIVATE KEY", secret.getEncoded()), StandardOpenOption.WRITE);
        Files.writeString(certificate, text);
    }

    private static String pem(String kind, byte[] encoded) {
        var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(kind, lines, kind);
    }
}
