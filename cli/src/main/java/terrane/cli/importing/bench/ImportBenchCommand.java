package terrane.cli.importing.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.SqlClient;
import terrane.cli.process.ExitCode;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/// `terrane bench import`.
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        description = {
            "Compares 'terrane import' of a CSV file with the same rows by line protocol.",
            "It needs a running cluster without users, and 170 bytes of temporary files for each"
                    + " row. It creates tables named bench_import_…, and drops them."
        },
        footer = {"", ExitCode.HELP})
public final class ImportBenchCommand implements Callable<Integer> {
    /// About 5,000 lines, as InfluxDB advises for a request.
    private static final int REQUEST_BYTES = 512 << 10;

    @Option(
            names = "--frontend",
            paramLabel = "HOST:PORT",
            description = "the HTTP address of a frontend; default 127.0.0.1:4000")
    private String frontend = "127.0.0.1:4000";

    @Option(
            names = "--rows",
            paramLabel = "N",
            description = "of the large file; the small one has a tenth; default 10000000")
    private int rows = 10_000_000;

    private final Clock clock = new SystemClock();

    @Override
    public Integer call() throws InterruptedException {
        if (rows < 10) {
            throw TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "--rows is at least 10");
        }
        var table = "bench_import_" + Long.toHexString(Randomness.system().nextLong() >>> 32);
        try (var sql = new SqlClient(Address.parse("--frontend", frontend))) {
            sql.query("SELECT 1");
            var folder = Files.createTempDirectory("terrane-bench");
            try {
                measure(sql, table, folder);
            } finally {
                delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use the temporary files", e);
        }
        return ExitCode.OK;
    }

    /// The small runs come first, and also warm the cluster up for each way.
    private void measure(SqlClient sql, String table, Path folder)
            throws IOException, InterruptedException {
        for (int count : new int[] {rows / 10, rows}) {
            var name = table + "_" + count;
            var file = folder.resolve(name + ".csv");
            SampleFiles.writeCsv(file, count);
            var arguments =
                    List.of("-y", "--frontend", frontend, "--state", "" + folder, file.toString());
            var run = ImportProcess.run(arguments, folder.resolve("import.log"), clock);
            sql.run("CREATE TABLE %1$s_lines LIKE %1$s; DROP TABLE %1$s".formatted(name), "public");
            file = folder.resolve(name + ".lp");
            SampleFiles.writeLines(file, name + "_lines", count);
            var lines = send(file);
            sql.run("DROP TABLE %s_lines".formatted(name), "public");
            System.out.printf(
                    Locale.ROOT,
                    "%,d rows: import %.1f s (%.1f s of its processor, %d MiB at most), line"
                            + " protocol %.1f s; ratio %.2f%n",
                    count,
                    seconds(run.elapsed()),
                    seconds(run.processorTime()),
                    run.peakBytes() >> 20,
                    seconds(lines),
                    seconds(run.elapsed()) / seconds(lines));
        }
    }

    private static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }

    /// Sends whole lines, one request after the other as an import does.
    private Duration send(Path file) throws IOException, InterruptedException {
        long began = clock.nanos();
        byte[] buffer = new byte[REQUEST_BYTES];
        try (var client = new LineProtocolClient(Address.parse("--frontend", frontend));
                var in = Files.newInputStream(file)) {
            int size = in.readNBytes(buffer, 0, buffer.length);
            while (size > 0) {
                int end = size;
                while (buffer[end - 1] != '\n') {
                    end--;
                }
                write(client, buffer, end);
                System.arraycopy(buffer, end, buffer, 0, size - end);
                size -= end;
                size += in.readNBytes(buffer, size, buffer.length - size);
            }
        }
        return Duration.ofNanos(clock.nanos() - began);
    }

    private void write(LineProtocolClient client, byte[] lines, int length)
            throws InterruptedException {
        var reply = client.write(lines, length);
        for (int attempt = 0; attempt < 100 && reply.retryDelay().isPresent(); attempt++) {
            clock.sleep(reply.retryDelay().get());
            reply = client.write(lines, length);
        }
        if (!reply.isAcknowledged()) {
            throw TerraneException.uncertain(
                    ErrorCode.INTERNAL, "line protocol failed: %s", reply.error());
        }
    }

    private static void delete(Path folder) throws IOException {
        try (var paths = Files.walk(folder)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
