package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.cli.config.Settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class ConfiguredCopyStorageTest {
    @TempDir Path folder;

    private ConfiguredCopyStorage storage() {
        return new ConfiguredCopyStorage(
                Settings.of(
                        Map.of(
                                "frontend.copy.folder",
                                folder.resolve("copy").toString(),
                                "storage.local.folder",
                                folder.resolve("shared").toString())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"in/", "shared://in/"})
    void namesMayHaveBlanksBracketsAndAccents(String in) throws Exception {
        var content = Files.writeString(folder.resolve("content"), "rows");
        var names = List.of(in + "Export (1) [50%] #2.csv", in + "städte=a b/Zoe\u0308.csv");
        for (var name : names) {
            storage().upload(name, content);
            storage().upload(name, content);
            assertThat(Files.readString(storage().localFile(name).orElseThrow())).isEqualTo("rows");
        }
        assertThat(storage().list(in)).isEqualTo(names);
        assertThat(storage().list("none/")).isEmpty();
        assertThatThrownBy(() -> storage().localFile(in.replaceFirst("/$", "")))
                .hasMessageContaining("end its name");
        assertThatThrownBy(() -> storage().localFile("none.csv"))
                .hasMessageContaining("no such file")
                .hasMessageNotContaining(folder.toString());
    }

    @Test
    void noNameLeadsOutOfTheFolder() {
        for (var path :
                List.of(
                        "../x",
                        "a/../../x",
                        "/x",
                        "a\n/../../x",
                        "a\\..\\x",
                        "s3://b/x",
                        "shared://../x",
                        "")) {
            assertThatThrownBy(() -> storage().check(path))
                    .hasMessageContaining("frontend.copy.folder");
        }
    }
}
