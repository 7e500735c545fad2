package terrane.wire.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

import terrane.core.time.Clock;

import java.nio.file.Path;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/// By what the nodes of a cluster recognize each other: both sides of a connection show a
/// certificate of the cluster's own authority.
///
/// @param key proves that this node belongs to the cluster
/// @param trust checks that the other node does
public record ClusterTls(KeyManager key, TrustManager trust) {
    /// @param certificate of this node, in PEM form
    /// @param key of the certificate, in PEM form, PKCS#8
    /// @param authority that signs certificates of nodes and nothing else, in PEM form
    /// @throws terrane.core.TerraneException.Rejected if a file cannot be used
    public static ClusterTls of(Path certificate, Path key, Path authority, Clock clock) {
        return new ClusterTls(
                new ReloadingKeyManager(certificate, key, clock),
                new ClusterTrustManager(authority));
    }

    /// For the side that opens connections.
    public SslContext client() {
        return build(SslContextBuilder.forClient().keyManager(key));
    }

    /// For the side that accepts connections.
    public SslContext server() {
        return build(SslContextBuilder.forServer(key).clientAuth(ClientAuth.REQUIRE));
    }

    private SslContext build(SslContextBuilder builder) {
        try {
            return builder.trustManager(trust)
                    .sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3")
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }
}
