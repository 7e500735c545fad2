package terrane.query.export;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.query.file.FileFormat;
import terrane.query.file.FileOptions;

class ExportFormatTest {
    @ParameterizedTest
    @ValueSource(strings = {"rows", "rows.bin", "rows.orc"})
    void nameOfNoWrittenFormatGetsParquet(String name) {
        assertThat(ExportFormat.of(name, FileOptions.NONE).format()).isEqualTo(FileFormat.PARQUET);
    }
}
