package terrane.cli.bench;

import java.nio.charset.StandardCharsets;

/// Endless rows of TSBS' cpu-only workload in line protocol. Every ten seconds each host has a row,
/// whose ten fields are percentages that change a little. For one thread.
///
/// Unlike the text of [TsbsCpuData], this one costs the client processor time for every row. In
/// return the values compress as those of real hosts do.
public final class TsbsCpuStream {
    /// 2016-01-01, as in TSBS.
    static final long FIRST_MILLIS = 1_451_606_400_000L;

    public static final int INTERVAL_MILLIS = 10_000;

    /// How many rows a host has in a month.
    private static final int MONTH_ROWS = 30 * 24 * 3_600 / (INTERVAL_MILLIS / 1_000);

    /// A prime, which does not divide the rows of a month. So each time comes once.
    private static final int MONTH_STRIDE = 100_003;

    /// More than a host's text in any row: some 160 bytes of tags, 180 of fields, 14 of time.
    private static final int ROW_BYTES_MAX = 512;

    private static final int PERCENT_MAX = 100;

    private final byte[][] tags;
    private final byte[][] names;
    private final byte[] values;
    private final int[] hosts;
    private final Order order;
    private final int rows;
    private final byte[] lines;
    private int size;
    private int next;
    private int tick;
    private long random;

    /// In which order the rows come.
    public enum Order {
        /// By time, and the hosts always in the same order.
        STEADY,
        /// By time, and the hosts in another order each time.
        RANDOM,
        /// All times of a month in no order. After the month, its rows come again.
        BACKFILL
    }

    /// @param hostCount how many, from `firstHost` on
    /// @param rows in each request
    public TsbsCpuStream(String table, int firstHost, int hostCount, Order order, int rows) {
        this.tags = new byte[hostCount][];
        this.hosts = new int[hostCount];
        for (int i = 0; i < hostCount; i++) {
            var text = new StringBuilder(table);
            TsbsCpuData.appendTags(text, firstHost + i);
            tags[i] = ascii(text.append(' ').toString());
            hosts[i] = i;
        }
        this.names = new byte[TsbsCpuData.FIELDS.length][];
        for (int i = 0; i < names.length; i++) {
            names[i] = ascii((i == 0 ? "" : ",") + TsbsCpuData.FIELDS[i] + "=");
        }
        this.values = new byte[hostCount * names.length];
        this.random = firstHost + 1L;
        for (int i = 0; i < values.length; i++) {
            values[i] = (byte) random(PERCENT_MAX + 1);
        }
        this.order = order;
        this.rows = rows;
        this.lines = new byte[Math.multiplyExact(rows, ROW_BYTES_MAX)];
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Leaves out the first rows of each host.
    void skip(int ticks) {
        tick += ticks;
    }

    /// The text of the last request is at the beginning.
    public byte[] lines() {
        return lines;
    }

    public int rowCount() {
        return rows;
    }

    /// Makes the next request.
    ///
    /// @return its size in bytes
    public int advance() {
        size = 0;
        for (int row = 0; row < rows; row++) {
            if (next == hosts.length) {
                next = 0;
                tick++;
            }
            if (next == 0 && order == Order.RANDOM) {
                shuffle();
            }
            append(hosts[next++]);
        }
        return size;
    }

    private long millis() {
        long number =
                order == Order.BACKFILL ? (long) tick * MONTH_STRIDE % MONTH_ROWS : (long) tick;
        return FIRST_MILLIS + number * INTERVAL_MILLIS;
    }

    private void append(int host) {
        append(tags[host]);
        for (int field = 0; field < names.length; field++) {
            int place = host * names.length + field;
            int value = Math.clamp(values[place] + random(3) - 1, 0, PERCENT_MAX);
            values[place] = (byte) value;
            append(names[field]);
            appendNumber(value);
            lines[size++] = 'i';
        }
        lines[size++] = ' ';
        appendNumber(millis());
        lines[size++] = '\n';
    }

    private void append(byte[] text) {
        System.arraycopy(text, 0, lines, size, text.length);
        size += text.length;
    }

    private void appendNumber(long number) {
        int digits = 1;
        for (long rest = number / 10; rest > 0; rest /= 10) {
            digits++;
        }
        long rest = number;
        for (int i = size + digits - 1; i >= size; i--) {
            lines[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
    }

    private void shuffle() {
        for (int i = hosts.length - 1; i > 0; i--) {
            int other = random(i + 1);
            int host = hosts[i];
            hosts[i] = hosts[other];
            hosts[other] = host;
        }
    }

    /// Marsaglia's xorshift. The same load in each run makes runs comparable.
    private int random(int below) {
        random ^= random << 13;
        random ^= random >>> 7;
        random ^= random << 17;
        return (int) ((random >>> 33) % below);
    }
}
