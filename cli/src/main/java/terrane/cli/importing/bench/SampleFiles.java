package terrane.cli.importing.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/// Writes the same rows as CSV or as line protocol: 1,000 hosts that report every ten seconds, with
/// two tags and four numbers.
final class SampleFiles {
    private static final int HOSTS = 1_000;
    private static final long FIRST_MILLIS = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

    private SampleFiles() {}

    static void writeCsv(Path file, int rows) throws IOException {
        try (var out = Files.newBufferedWriter(file)) {
            out.write("ts,host,region,usage,load,requests,errors\n");
            var time = "";
            for (int row = 0; row < rows; row++) {
                time = row % HOSTS == 0 ? Instant.ofEpochMilli(millis(row)).toString() : time;
                out.write(time + ",host_" + row % HOSTS + ",region_" + row % 10 + ",");
                out.write(real(row, 1) + "," + real(row, 2) + ",");
                out.write(whole(row, 3) + "," + whole(row, 4) % 10 + "\n");
            }
        }
    }

    static void writeLines(Path file, String table, int rows) throws IOException {
        try (var out = Files.newBufferedWriter(file)) {
            for (int row = 0; row < rows; row++) {
                out.write(table + ",host=host_" + row % HOSTS + ",region=region_" + row % 10);
                out.write(" usage=" + real(row, 1) + ",load=" + real(row, 2));
                out.write(",requests=" + whole(row, 3) + "i,errors=" + whole(row, 4) % 10 + "i ");
                out.write(millis(row) + "\n");
            }
        }
    }

    private static long millis(int row) {
        return FIRST_MILLIS + row / HOSTS * 10_000L;
    }

    /// Below 10,000, and without a pattern that would pack well.
    private static long whole(int row, int column) {
        long mixed = (row * 5L + column) * 0x9E3779B97F4A7C15L;
        return Long.remainderUnsigned(
                ((mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L) >>> 20, 10_000);
    }

    private static String real(int row, int column) {
        long hundredths = whole(row, column);
        return hundredths / 100 + "." + hundredths / 10 % 10 + hundredths % 10;
    }
}
