package terrane.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.fail;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;

/// Searches, guided by coverage, for an input that is neither read nor refused, takes too much
/// memory, or changes when it is written again. A short search tries the same 40,000 inputs on all
/// targets together, and a long one searches each target for 3 minutes. Then every input that
/// reached new code is read again without Jazzer's agent, within the exact memory limit.
///
/// Add a finding to `testing/fuzz/inputs` together with its fix; every build reads it from then on.
@Tag("soak")
class SearchIT {
    /// A number of inputs, so that a busy machine takes longer but searches as much.
    private static final int RUNS = 40_000;

    private static final Path OUTPUT = FuzzInputs.root().resolve("testing/fuzz/target/fuzz");

    @Test
    void shortSearchOfAllTargetsFindsNothing(@TempDir Path inputs) throws Exception {
        var result = JazzerRun.ofAll(OUTPUT.resolve("all"), inputs, "-runs=" + RUNS);
        for (var finding : result.findings()) {
            var target = EntryPoint.targetOf(Files.readAllBytes(finding));
            fail(
                    "keep %s without its first byte in %s. %s",
                    finding, FuzzInputs.folder(target), result.log());
        }
        assertThat(result.exitCode()).as("%s", result.log()).isZero();
        assertThat(result.runs()).as("%s", result.log()).isGreaterThanOrEqualTo(RUNS);
        for (var input : result.corpus()) {
            byte[] bytes = Files.readAllBytes(input);
            assertThatCode(() -> EntryPoint.targetOf(bytes).check(EntryPoint.withoutTarget(bytes)))
                    .as("%s", input)
                    .doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @EnumSource(FuzzTarget.class)
    void longSearchOfOneTargetFindsNothing(FuzzTarget target) throws Exception {
        var result = JazzerRun.of(target, OUTPUT.resolve(target.folder()), "-max_total_time=180");
        assertThat(result.findings())
                .as("keep them in %s. %s", FuzzInputs.folder(target), result.log())
                .isEmpty();
        assertThat(result.exitCode()).as("%s", result.log()).isZero();
        assertThat(result.runs()).as("%s", result.log()).isGreaterThanOrEqualTo(2_000);
        for (var input : result.corpus()) {
            byte[] bytes = Files.readAllBytes(input);
            assertThatCode(() -> target.check(bytes)).as("%s", input).doesNotThrowAnyException();
        }
    }

    @Test
    void aFaultThatChanceDoesNotFindIsFound() throws Exception {
        var result =
                JazzerRun.of(PlantedFault.class, OUTPUT.resolve("planted"), "-max_total_time=30");
        assertThat(result.exitCode()).as("%s", result.log()).isNotZero();
        assertThat(result.findings()).isNotEmpty();
        assertThat(Files.readString(result.findings().getFirst())).startsWith("terra");
    }
}
