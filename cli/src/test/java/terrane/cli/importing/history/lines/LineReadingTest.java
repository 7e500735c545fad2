package terrane.cli.importing.history.lines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.cli.importing.history.lines.ColumnPlan.Conflicts;
import terrane.cli.importing.history.lines.ColumnPlan.Existing;
import terrane.cli.importing.history.lines.LinePoint.CellKind;
import terrane.cli.importing.history.lines.PointReader.Origin;
import terrane.cli.importing.run.InputFile;
import terrane.frontend.protocol.influx.Precision;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.GZIPOutputStream;

class LineReadingTest {
    private static final String CLEAN =
            "a\\ b,t\\==x\\,y f\\ 1=1.5,s=\"q\\\" \\\\\" 5\nm i=-3i 6\n";

    @TempDir Path folder = Path.of("");

    private final List<String> mistakes = new ArrayList<>();

    private PointFiles files(String text) throws Exception {
        var file = folder.resolve("f");
        try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        var times = new PointTimes(Precision.NANOSECONDS, OptionalLong.empty(), false);
        return new PointFiles(List.of(InputFile.of(file)), Optional.empty(), times, _ -> true);
    }

    private List<LinePoint> points(String text) throws Exception {
        var points = new ArrayList<LinePoint>();
        files(text).read((found, _) -> points.add(found.point()), mistakes::add);
        return points;
    }

    private List<String> columns(String text, Conflicts conflicts, Existing... table)
            throws Exception {
        var survey =
                new MeasurementSurvey(new MeasurementSurvey.MeasurementId(new Origin("", ""), "m"));
        files(text).read(survey::add, mistakes::add);
        return new ColumnPlan(survey, List.of(table), conflicts)
                .columns().values().stream().map(it -> it.name() + " " + it.kind().word()).toList();
    }

    @Test
    void aFileAsPeopleSaveItHasThePointsOfACleanOne() throws Exception {
        var expected = points(CLEAN);
        assertThat(expected).hasSize(2);
        assertThat(expected.getFirst().measurement()).isEqualTo("a b");
        assertThat(expected.getFirst().tags().getFirst().key().name()).isEqualTo("t=");
        for (var end : List.of("\r\n", "\r", " \n\n  # note\n\t", "\n\uFEFF")) {
            assertThat(points("\uFEFF" + CLEAN.replace("\n", end))).isEqualTo(expected);
        }
        assertThat(mistakes).isEmpty();
    }

    @Test
    void aStringMaySpanLinesAndAStrayQuoteCostsOneLine() throws Exception {
        var points =
                points("m s=\"a\n# DML\n\" 1\nm s=\"open 2\nm v=1 3\nm s=\"x\" 4\nm v=NaN 5\n");

        assertThat(points)
                .extracting(point -> point.fields().getFirst().text())
                .containsExactly("\"a\n# DML\n\"", "1", "\"x\"");
        assertThat(mistakes).hasSize(2);
        assertThat(mistakes.get(0)).contains("line 4, ", "not closed");
        assertThat(mistakes.get(1)).contains("line 7, column 5", "not a value");
    }

    @Test
    void timesInAWrongUnitOrMissingOnesAreRefused() throws Exception {
        assertThatThrownBy(() -> points("m v=1 5\nm v=1 1700000000\n"))
                .hasMessageContainingAll("line 2", "--precision s it is 2023-11-14");
        assertThatThrownBy(() -> points("m v=1 1700000000000000\n"))
                .hasMessageContaining("--precision us");
        assertThatThrownBy(() -> points("m v=1\n")).hasMessageContaining("--default-time");
        assertThat(points("# INFLUXDB EXPORT\nm v=1 1700000000\n")).hasSize(1);
    }

    @Test
    void anExportThatEndsWithinALineIsAMistake() throws Exception {
        assertThat(points("# INFLUXDB EXPORT\nm v=1 17000")).isEmpty();
        assertThat(mistakes).singleElement().asString().contains("cut short");
    }

    @Test
    void conflictsAreRefusedSplitOrWidenedWhereThatIsExact() throws Exception {
        var mixed = "m v=1i 1\nm v=1.5 2\n";
        assertThatThrownBy(() -> columns(mixed, Conflicts.REFUSE))
                .hasMessageContainingAll("line 1", "line 2", "--conflicts");
        assertThat(columns(mixed, Conflicts.SPLIT)).containsExactly("v_integer integer", "v float");
        assertThat(columns(mixed, Conflicts.WIDEN)).containsExactly("v float", "v float");
        assertThat(columns("m v=9007199254740993i 1\nm v=1.5 2\n", Conflicts.WIDEN))
                .containsExactly("v_integer integer", "v float");
        assertThat(
                        columns(
                                mixed,
                                Conflicts.SPLIT,
                                new Existing("v", Optional.of(CellKind.INTEGER), "")))
                .containsExactly("v integer", "v_float float");
        assertThat(columns("m,h=a H=1,H_float=2 1\n", Conflicts.SPLIT))
                .containsExactly("h tag", "H_float_2 float", "H_float float");
    }

    @Test
    void retentionPoliciesNeverShareADatabase() {
        var raw = new Origin("t", "autogen");
        var year = new Origin("t", "one year");
        assertThat(DatabasePlan.of(List.of(year), Optional.empty()).values()).containsExactly("t");
        assertThat(DatabasePlan.of(List.of(raw, year), Optional.of("x")).values())
                .containsExactly("x", "x_one_year");
        var namesake = new Origin("t_one_year", "autogen");
        assertThatThrownBy(() -> DatabasePlan.of(List.of(raw, year, namesake), Optional.empty()))
                .hasMessageContaining("merged");
        assertThatThrownBy(() -> DatabasePlan.of(List.of(raw, namesake), Optional.of("x")))
                .hasMessageContaining("--source-db");
    }
}
