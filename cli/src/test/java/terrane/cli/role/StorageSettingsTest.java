package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.cli.config.Settings;
import terrane.core.TerraneException;
import terrane.engine.storage.S3Encryption;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageConfig.AzureCredential;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Reads settings only; opens no store.
class StorageSettingsTest {
    private static StorageConfig read(String flags) {
        return SharedResources.storage(
                Settings.load(
                        List.of(),
                        Map.of(),
                        Stream.of(flags.split(" ", -1)).map(flag -> "storage." + flag).toList()));
    }

    private static StorageConfig.Azblob azblob(String flags) {
        return (StorageConfig.Azblob)
                read("kind=azblob azblob.account.name=acme azblob.container=metrics " + flags);
    }

    @Test
    void encryptionReachesTheStore() {
        var config =
                (StorageConfig.S3)
                        read(
                                "kind=s3 s3.bucket=b s3.sse=aws:kms s3.sse.kms.key.id=k"
                                        + " s3.sse.bucket.key=true");
        assertThat(config.encryption()).isEqualTo(new S3Encryption("aws:kms", "k", true));
    }

    @Test
    void accountNamesTheEndpointAndTheRootBecomesAPrefix() {
        var config = azblob("azblob.account.key=hunter22 azblob.root=/a/b");
        assertThat(config.endpoint()).hasToString("https://acme.blob.core.windows.net");
        assertThat(config.root()).isEqualTo("a/b/");
        assertThat(config.credential()).isEqualTo(new AzureCredential.AccountKey("hunter22"));
        assertThat(config.toString()).doesNotContain("hunter");
    }

    @Test
    void tokenMayBeginWithAQuestionMark() {
        var config = azblob("azblob.sas.token=?se=2030-01-01T00:00:00Z&sig=hunter%3D");
        assertThat(config.credential())
                .isEqualTo(new AzureCredential.SasToken("se=2030-01-01T00:00:00Z&sig=hunter%3D"));
        assertThat(config.toString()).doesNotContain("hunter");
    }

    @ParameterizedTest
    @CsvSource({
        "azblob.root=a, exactly one",
        "azblob.account.key=hunter22 azblob.sas.token=sig=hunter, exactly one",
        "azblob.account.key=AccountKey=hunter22;, Base64",
        "azblob.sas.token=hunter, sig=",
        "azblob.sas.token=https://host/c?sv=1&sig=hunter, question mark",
        "azblob.account.key=hunter22 azblob.container=A, storage.azblob.container",
        "azblob.account.key=hunter22 azblob.account.name=a/b, storage.azblob.account.name",
        "azblob.account.key=hunter22 azblob.endpoint=https://host/?sig=hunter, no query",
        "kind=gcs, not supported"
    })
    void wrongSettingIsNamedWithoutASecret(String flags, String advice) {
        assertThatThrownBy(() -> azblob(flags))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hunter");
    }
}
