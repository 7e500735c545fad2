package terrane.engine.storage;

import terrane.core.Secret;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Where shared storage is.
public sealed interface StorageConfig {
    /// A folder that all nodes see, on one machine or on a network file system. The file system
    /// must have hard links, and `fsync` of the folder must make them durable.
    record Folder(Path root) implements StorageConfig {}

    /// A bucket on S3, or on another store that honours `If-None-Match: *` on PUT.
    ///
    /// @param endpoint empty for AWS
    /// @param prefix stands before every name; empty, or ends with a slash
    /// @param pathStyle puts the bucket into the path instead of the host name; most stores other
    ///   than AWS need it
    /// @param timeout of a small request, including its retries; a transfer gets a second more for
    ///   each MiB
    record S3(
            Optional<URI> endpoint,
            String region,
            String bucket,
            String prefix,
            boolean pathStyle,
            Credentials credentials,
            Duration timeout,
            S3Encryption encryption)
            implements StorageConfig {
        /// Leaves encryption to the bucket.
        public S3(
                Optional<URI> endpoint,
                String region,
                String bucket,
                String prefix,
                boolean pathStyle,
                Credentials credentials,
                Duration timeout) {
            this(
                    endpoint,
                    region,
                    bucket,
                    prefix,
                    pathStyle,
                    credentials,
                    timeout,
                    S3Encryption.BUCKET_DEFAULT);
        }
    }

    /// A container of Azure Blob Storage.
    ///
    /// @param endpoint of the account
    /// @param root stands before every name; empty, or ends with a slash
    /// @param timeout as for [S3]
    record Azblob(
            URI endpoint,
            String accountName,
            String container,
            String root,
            AzureCredential credential,
            Duration timeout)
            implements StorageConfig {}

    /// Each omits its secret when it is printed.
    sealed interface AzureCredential {
        record AccountKey(String key) implements AzureCredential {
            @Override
            public String toString() {
                return "AccountKey";
            }
        }

        /// @param token the query of a URL, without the question mark
        record SasToken(String token) implements AzureCredential {
            @Override
            public String toString() {
                return "SasToken";
            }
        }
    }

    sealed interface Credentials {
        /// Credentials from the environment, searched in the order of the AWS SDK: system
        /// properties, environment variables, web identity, profile, container, instance.
        record Environment() implements Credentials {}

        /// Requests have no signature, which is enough for a public bucket.
        record Anonymous() implements Credentials {}

        /// A key pair that holds only together with its token.
        record Temporary(String keyId, Secret secret, Secret token) implements Credentials {}

        record KeyPair(String keyId, String secret) implements Credentials {
            /// Omits the secret, because configurations are logged.
            @Override
            public String toString() {
                return "KeyPair[keyId=" + keyId + "]";
            }
        }
    }
}
