package terrane.core;

import java.util.regex.Pattern;

/// The set of stored and sent forms that a cluster may use. A program knows all levels up to
/// [#CURRENT]. It writes a form only if the level in the catalog has it, so that programs of two
/// releases can run side by side. `docs/formats/levels.md` lists the levels, and says how to add
/// one.
public record FormatLevel(int number) implements Comparable<FormatLevel> {
    /// Only `terrane upgrade` reads it, and converts it.
    public static final FormatLevel RELEASE_1 = new FormatLevel(1);

    /// The level of every catalog that names none.
    public static final FormatLevel RELEASE_2 = new FormatLevel(2);

    /// Has idle ranges, and topics that replace lost ones.
    public static final FormatLevel RECOVERY = new FormatLevel(3);

    /// Has native histograms, downsampling, and any number of metric names.
    public static final FormatLevel METRICS = new FormatLevel(4);

    /// Has the forms that make many series and ordinary SQL cheap. Level 5 has no forms of its own.
    public static final FormatLevel SERIES = new FormatLevel(6);

    /// Has partitions by hash, and regions that split and merge.
    public static final FormatLevel REPARTITION = new FormatLevel(7);

    /// Tells flows what was deleted before a move, and what has changed before a repartition.
    public static final FormatLevel FLOW_CHANGES = new FormatLevel(8);

    /// Lets regions apply operators of PromQL.
    public static final FormatLevel OPERATIONS = FLOW_CHANGES;

    /// Has partitions by batch. Regions on one datanode share the message of a write, and if their
    /// table is new, a partition of the WAL.
    public static final FormatLevel BATCHES = new FormatLevel(9);

    /// Lets regions apply functions of values, and choose the samples of `topk`.
    public static final FormatLevel TOP_SAMPLES = new FormatLevel(10);

    /// Lets scans compute window functions.
    public static final FormatLevel WINDOWS = TOP_SAMPLES;

    /// Lets scans find the first rows of each span of time.
    public static final FormatLevel TOP_OF_SPANS = new FormatLevel(11);

    /// Lets many new regions store their first manifests in one object.
    public static final FormatLevel BUNDLES = new FormatLevel(12);

    /// Lets scans filter, group and partition by the labels of logical tables.
    public static final FormatLevel LABELS = BUNDLES;

    /// Lets frontends name series by the numbers that leaders have given them.
    public static final FormatLevel NUMBERED_WRITES = new FormatLevel(13);

    /// Lets scans count the values of percentiles in buckets.
    public static final FormatLevel RANKS = NUMBERED_WRITES;

    /// Lets scans lower and measure texts, and find the first rows for each value of a field.
    public static final FormatLevel TEXTS = new FormatLevel(14);

    /// Lets regions compute floats from native histograms.
    public static final FormatLevel HISTOGRAM_FUNCTIONS = new FormatLevel(15);

    /// Lets the WAL have each label once in a record.
    public static final FormatLevel COMPRESSED_LABELS = new FormatLevel(16);

    /// Lets the windows of pieces have buckets of time.
    public static final FormatLevel BUCKETS = new FormatLevel(17);

    /// Lets downsampling remove native histograms.
    public static final FormatLevel THINNED_HISTOGRAMS = new FormatLevel(18);

    /// Lets pieces compute sketches, percentiles of windows, functions of `math.h`, samples and
    /// lookups.
    public static final FormatLevel SKETCHES = new FormatLevel(19);

    /// Lets the metasrv leader name the WAL partition of each child of a repartition, and a
    /// frontend ask for equal ranges of a hash.
    public static final FormatLevel GROWTH = new FormatLevel(20);

    /// Lets pieces divide time into the periods of a joined relation, and read calendars. It came
    /// with [#GROWTH].
    public static final FormatLevel PERIODS = GROWTH;

    /// Lets the windows of pieces have further keys, any order, and two operands. It came with
    /// [#GROWTH].
    public static final FormatLevel SORTED_WINDOWS = GROWTH;

    /// Lets pieces send labels as columns.
    public static final FormatLevel LABEL_COLUMNS = new FormatLevel(21);

    /// The highest level that this program knows.
    public static final FormatLevel CURRENT = LABEL_COLUMNS;

    /// What this program tells others as its version. The level is a part of the text, because
    /// every release takes any text there.
    public static final String PROGRAM_VERSION = "0.1.0+format." + CURRENT.number;

    private static final Pattern IN_VERSION = Pattern.compile("\\+format\\.([0-9]{1,6})$");

    /// Returns the highest level that a program of this version knows.
    public static FormatLevel ofProgram(String version) {
        var level = IN_VERSION.matcher(version);
        return level.find() ? new FormatLevel(Integer.parseInt(level.group(1))) : RELEASE_2;
    }

    public boolean isAtLeast(FormatLevel other) {
        return number >= other.number;
    }

    /// @param what has this level, for people: `the shared storage`
    /// @throws TerraneException.Rejected if this program does not know the level
    public void checkKnown(String what) {
        if (!CURRENT.isAtLeast(this)) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_NEW,
                    "%s has format level %d, and this program knows levels up to %d; run the"
                            + " release that raised the level, or a later one",
                    what,
                    number,
                    CURRENT.number);
        }
    }

    /// Says why a cluster of this level refuses a process.
    ///
    /// @param process for people: `datanode 3`
    public String refusalOf(String process, String version) {
        return ("%s is too old for this cluster, which has format level %d; start it with the"
                        + " release that the metasrvs run: version=%s level=%d")
                .formatted(process, number, version, ofProgram(version).number);
    }

    @Override
    public int compareTo(FormatLevel other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Integer.toString(number);
    }
}
