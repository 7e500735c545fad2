package terrane.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.TerraneException;

class StoreUrlTest {
    @ParameterizedTest
    @CsvSource({
        "s3://b/x/y, kind=s3 s3.bucket=b s3.prefix=x/y",
        "s3://b, kind=s3 s3.bucket=b s3.prefix=",
        "azblob://c/x/, kind=azblob azblob.container=c azblob.root=x/",
        "file:///srv/x, kind=local local.folder=/srv/x",
        "backups/a:b, kind=local local.folder=backups/a:b"
    })
    void urlNamesItsStore(String url, String settings) {
        assertThat(String.join(" ", StoreUrl.settings(url)).replace("storage.", ""))
                .isEqualTo(settings);
    }

    @Test
    void unknownSchemeIsNoFolder() {
        assertThatThrownBy(() -> StoreUrl.settings("gs://bucket/backups"))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("azblob://");
    }
}
