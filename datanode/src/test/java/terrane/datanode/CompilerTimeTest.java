package terrane.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class CompilerTimeTest {
    @TempDir Path threads;

    private Path write(int id, String name, int userTicks, int kernelTicks) throws IOException {
        var folder = Files.createDirectories(threads.resolve(Integer.toString(id)));
        return Files.writeString(
                folder.resolve("stat"),
                "%d (%s) S 1 7 7 0 -1 4194368 812 0 0 0 %d %d 0 0 20 0 19\n"
                        .formatted(id, name, userTicks, kernelTicks));
    }

    @Test
    void countsOnlyCompilersAndKeepsTheTimeOfThoseThatHaveEnded() throws IOException {
        var time = new CompilerTime(threads);
        write(10, "flush (1)", 900, 900);
        write(11, "C1 CompilerThre", 20, 1);
        var second = write(12, "C2 CompilerThre", 100, 4);
        assertThat(time.total()).hasMillis(1_250);

        Files.delete(second);
        write(11, "C1 CompilerThre", 30, 1);
        write(13, "C2 CompilerThre", 5, 0);
        assertThat(time.total()).hasMillis(1_400);
    }

    @Test
    void findsNothingOnAnotherSystem() {
        assertThat(new CompilerTime(threads.resolve("missing")).total()).isZero();
    }

    @Test
    void findsTheCompilersOfThisProcess() {
        var total = new CompilerTime().total();
        assertThat(total.isPositive()).isEqualTo(System.getProperty("os.name").equals("Linux"));
        assertThat(total)
                .isLessThan(ProcessHandle.current().info().totalCpuDuration().orElseThrow());
    }
}
