package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.histogram.NativeHistogram;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.rows.TagBytes;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.LabelTerms;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowRequest;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.scan.ShareNarrowing;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.tags.TextRanges;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.engine.index.SelectionMemory;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.Memtable;
import terrane.engine.parquet.DataFileVerifier;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.ParquetRegionEngine;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes many random series into files with and without an index and into a memtable that grows.
/// What the indexes select must be what a test of each series selects.
class SeriesSelectionTest {
    private static final int ROUNDS = Boolean.getBoolean("terrane.soak") ? 300 : 6;
    private static final int TIME = MetricTables.TIME_COLUMN;
    private static final int VALUE = MetricTables.VALUE_COLUMN;
    private static final int FIRST_TAG = MetricTables.DATA_ID_COLUMN;
    private static final int SECOND_TAG = MetricTables.LABELS_COLUMN;
    private static final int NUMBER_TAG = 9;
    private static final List<String> NAMES = List.of("host", "hos", "job", "a\"b", "rare", "ü");
    private static final List<String> ODD = List.of("x", "x\\", "\"", "a\nb", "ä€😀", ":", ",");

    @TempDir Path folder;
    private final Random random = new Random(7);
    private final RootAllocator allocator = new RootAllocator();
    private final FileCaches caches = new FileCaches();
    private final List<SourceFile> files = new ArrayList<>();
    private final Map<List<String>, Series> model = new HashMap<>();
    private ParquetRegionEngine engine;
    private TableSchema schema = schema(true);
    private Memtable memtable = new Memtable(schema);
    private long offset;

    /// The value of one more label of each series, unless it is empty.
    private String image = "";

    /// @param tags as a sink gets them; null is `"null"` here
    /// @param samples NaN stands for null
    /// @param labels by their names; for an ordinary table its tags that are not null
    private record Series(
            List<String> tags, Map<String, String> labels, NavigableMap<Long, Double> samples) {}

    @AfterEach
    void close() {
        engine.close();
        allocator.close();
    }

    @BeforeEach
    void open() {
        var settings =
                new DuckDatabase.Settings(
                        256L << 20,
                        1,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        var duck = DuckDatabase.open(settings, new SystemClock());
        engine = new ParquetRegionEngine(duck, allocator, caches);
    }

    private static TableSchema schema(boolean isPhysical) {
        var time =
                new Column(
                        TIME,
                        "t",
                        ColumnType.TIMESTAMP_MILLISECOND,
                        Column.Semantic.TIMESTAMP,
                        false);
        var value = new Column(VALUE, "v", ColumnType.FLOAT64, Column.Semantic.FIELD, true);
        return isPhysical
                ? MetricTables.physicalSchema(time, value, MergeMode.LAST_ROW)
                        .withOptions(new TreeMap<>(Map.of(MetricTables.PHYSICAL, "")))
                : new TableSchema(
                        1,
                        List.of(
                                time,
                                value,
                                tag(FIRST_TAG, "job", ColumnType.STRING),
                                tag(SECOND_TAG, "host", ColumnType.STRING),
                                tag(NUMBER_TAG, "port", ColumnType.INT32)),
                        MergeMode.LAST_ROW);
    }

    private static Column tag(int id, String name, ColumnType type) {
        return new Column(id, name, type, Column.Semantic.TAG, true);
    }

    @Test
    void indexesOfLabelsSelectWhatATestOfEachSeriesSelects() throws Exception {
        var all = Stream.generate(this::metricSeries).limit(14_000).distinct().toList();
        write(all.subList(0, 9_000), 0);
        flush(true);
        write(all.subList(8_000, 8_600), 1);
        flush(false);
        write(all.subList(3_000, 11_000), 1); // replaces some samples
        write(all.subList(3_000, 11_000), 2);
        flush(true);
        for (int from = 9_000; from < 12_000; from += 1_500) {
            write(all.subList(from, from + 1_500), 3);
            checkLabels();
        }
        for (int time = 4; time < 9; time++) { // so many that the memtable is read in blocks
            write(all.subList(9_000, 12_000), time);
        }
        checkLabels();
        merge();
        write(all.subList(8_000, 9_500), 2); // late
        checkLabels();
    }

    @Test
    void longLabelsArePackedAndFillSeveralRowGroups() throws Exception {
        image = "x".repeat(2_500);
        var all = Stream.generate(this::metricSeries).limit(11_000).distinct().toList();
        write(all.subList(0, 9_000), 0);
        assertThat(memtable.sizeBytes()).isLessThan(3 << 20);
        flush(true);
        assertThat(footer(files.getFirst().path()).groupCount()).isGreaterThan(1);
        write(all.subList(8_000, 10_000), 0);
        flush(false);
        write(all.subList(7_000, all.size()), 1);
        checkSamples(List.of(), List.of(), expected(Set.of(), List.of()));

        merge();

        assertThat(footer(files.getFirst().path()).groupCount()).isGreaterThan(1);
        checkLabels();
        var others =
                List.of(
                        new SeriesChoice.Condition(
                                "host", new SeriesChoice.Listed(List.of("h1")), true));
        checkSamples(List.of(), others, expected(Set.of(), others));
        checkRows(List.of(), expected(Set.of(), List.of()));
    }

    /// Siblings on one datanode read the same sources through the same caches.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachRegionReadsItsShareOfInheritedSources(boolean isPhysical) throws Exception {
        schema = schema(isPhysical);
        memtable = new Memtable(schema);
        var all =
                Stream.generate(() -> isPhysical ? metricSeries() : ordinarySeries())
                        .limit(isPhysical ? 9_000 : 45_000)
                        .distinct()
                        .toList();
        write(all.subList(500, all.size()), 0);
        flush(true);
        var hash = new PartitionHash(FIRST_TAG, false);
        long lead = hash.ofLead("m1".getBytes(StandardCharsets.UTF_8));
        var shares =
                List.of(
                        new PartitionExpr.HashRange(hash, 0, lead - 1),
                        new PartitionExpr.HashRange(hash, lead, lead + (1L << 31)),
                        new PartitionExpr.HashRange(hash, lead + (1L << 31) + 1, -1));
        for (int time = 1; time <= 2; time++) {
            write(all.subList(0, 2_000), time);
            for (var share : shares) {
                checkShare(share);
            }
        }
    }

    private void checkShare(PartitionExpr.HashRange share) throws Exception {
        var condition = new Predicate.InShare(FIRST_TAG, share);
        var own = inShare(share, expected(Set.of(), List.of()));
        checkRows(List.of(condition), own);
        checkLastRows(condition, own);
        for (int round = 0; round < ROUNDS && SeriesFilter.hasLabels(schema); round++) {
            var metrics = new TreeSet<>(metrics());
            metrics.add("m" + round % 2);
            var rows =
                    new ScanRequest(List.of(), TimeRange.ALL, List.of(isIn(FIRST_TAG, metrics)), 1);
            var onTags = ShareNarrowing.apply(rows, condition, schema).predicates();
            var expected = inShare(share, expected(metrics, List.of()));
            checkSamples(onTags, List.of(), expected);
            checkListing(onTags, List.of(), expected);
            checkLimit(onTags, List.of(), expected);
            assertThat(samples(onTags, new SeriesChoice(List.of(), Optional.of("job")), false))
                    .as("one series of each source stands for a value")
                    .hasSizeLessThanOrEqualTo(4);
        }
    }

    private void checkLastRows(Predicate condition, List<Series> expected) throws Exception {
        var newest =
                new PieceRequest.Shape.Top(
                        List.of(new PieceRequest.SortKey(new RowExpr.Stored(TIME), true, true)), 1);
        var piece =
                new PieceRequest(
                        new ScanRequest(
                                List.of(VALUE),
                                TimeRange.ALL,
                                List.of(condition),
                                ScanRequest.NO_LIMIT),
                        List.of(),
                        new PieceRequest.Shape.TopOfGroups(
                                schema.tags().stream().map(Column::id).toList(), newest));
        var found = new ArrayList<Double>();
        for (var part : engine.compute(piece, region())) {
            ScanRows.of(part, allocator)
                    .forEach(row ->
                            found.add(row.getFirst() instanceof Double value ? value : Double.NaN));
        }
        assertThat(found.stream().sorted().toList())
                .isEqualTo(
                        expected.stream()
                                .map(series -> series.samples().lastEntry().getValue())
                                .sorted()
                                .toList());
    }

    private List<Series> inShare(PartitionExpr.HashRange share, List<Series> all) {
        return all.stream()
                .filter(series -> share.contains(point(share.hash(), series.tags())))
                .toList();
    }

    private long point(PartitionHash hash, List<String> tags) {
        byte[][] values =
                tags.stream()
                        .map(tag ->
                                (tag.equals("null") ? "" : tag).getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new);
        long sum =
                PartitionHash.ofTag(FIRST_TAG, values[0])
                        + PartitionHash.ofTag(SECOND_TAG, values[1]);
        if (!SeriesFilter.hasLabels(schema)) {
            sum +=
                    PartitionHash.ofTag(
                            NUMBER_TAG,
                            TagBytes.of(ColumnType.INT32, Long.parseLong(tags.getLast())));
        }
        return PartitionHash.point(hash.ofLead(values[0]), sum);
    }

    /// A follower drops the records that its leader has flushed, and a merge may remove their rows.
    @Test
    void seriesOfDroppedRecordsAreNeitherListedNorStandForOthers() throws Exception {
        var all = Stream.generate(this::metricSeries).limit(3_000).distinct().toList();
        write(all.subList(0, 1_000), 0);
        var kept = memtable.snapshot().lastOffset().orElseThrow().next();
        model.clear();
        write(all.subList(1_000, all.size()), 1);

        memtable.dropBelow(kept);

        assertThat(memtable.seriesCount()).isGreaterThan(model.size());
        for (int i = 0; i < 5; i++) {
            checkLabels();
        }
    }

    @Test
    void indexesOfTagsSelectWhatATestOfEachSeriesSelects() throws Exception {
        schema = schema(false);
        memtable = new Memtable(schema);
        var all = Stream.generate(this::ordinarySeries).limit(45_000).distinct().toList();
        write(all.subList(0, 38_000), 0);
        flush(true);
        write(all.subList(100, 900), 1);
        flush(false);
        write(all.subList(4_000, all.size()), 1);
        checkTags();
        flush(true);
        merge();
        checkTags();
    }

    /// The file has 5,000 series with one sample each. Series `i` is of the metric `m<i % 3>`, has
    /// the labels `host="h<i>"` and `zone="z<i % 7>"`, and the value `i % 100` at time 1,000.
    @Test
    void theFirstFormOfTheIndexStaysReadable() throws Exception {
        var path = Path.of("src/test/resources/golden/series-index-1.parquet");
        var at = new WalOffset(1);
        add(new FlushedFile(path, Files.size(path), 5_000, 1_000, 1_000, at, at, 1, false), true);
        assertThat(caches.head("golden", path).index()).isPresent();
        var hosts = new SeriesChoice.Listed(List.of("h4", "h5", "h4321", "h4324"));
        var conditions =
                List.of(
                        new SeriesChoice.Condition("host", hosts, false),
                        new SeriesChoice.Condition(
                                "zone", new SeriesChoice.Listed(List.of("z5")), true));

        var found =
                samples(
                        List.of(isIn(FIRST_TAG, List.of("m1"))),
                        new SeriesChoice(conditions, Optional.empty()),
                        true);

        assertThat(found)
                .isEqualTo(
                        Map.of(
                                List.of("m1", "{\"host\":\"h4\",\"zone\":\"z4\"}"),
                                Map.of(1_000L, 4.0),
                                List.of("m1", "{\"host\":\"h4321\",\"zone\":\"z2\"}"),
                                Map.of(1_000L, 21.0)));
    }

    @Test
    void aSmallScanDoesNotWaitForTheMemoryOfLargeOnes() throws Exception {
        write(Stream.generate(this::metricSeries).limit(5_000).distinct().toList(), 0);
        flush(true);
        caches.selections().take(Long.MAX_VALUE);

        assertThat(samples(List.of(isIn(FIRST_TAG, List.of("m0"))), SeriesChoice.ALL, true))
                .isNotEmpty();

        assertThat(caches.selections().tryTake(SelectionMemory.BYTES_MAX / 2)).isFalse();
        caches.selections().give(Long.MAX_VALUE);
        assertThat(caches.selections().tryTake(SelectionMemory.BYTES_MAX)).isTrue();
    }

    @Test
    void otherReadersSkipTheIndex() throws Exception {
        write(Stream.generate(this::metricSeries).limit(5_000).distinct().toList(), 0);
        flush(true);
        var sql =
                "SELECT count(*), max(__row) FROM '%s' WHERE __row + 1 = 1"
                        .formatted(files.getFirst().path());
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement();
                var result = statement.executeQuery(sql)) {
            assertThat(result.next()).isTrue();
            assertThat(result.getInt(1)).isEqualTo(model.size());
        }
    }

    @Test
    void aSearchReadsOnlyItsBlocksAndNoticesDamageInThem() throws Exception {
        var all = Stream.generate(this::metricSeries).limit(9_000).distinct().toList();
        write(all, 0);
        flush(true);
        var path = files.getFirst().path();
        var place = footer(path).seriesIndex().orElseThrow();
        byte[] bytes = Files.readAllBytes(path);
        for (var extent : footer(path).extents(SECOND_TAG)) {
            Arrays.fill(bytes, (int) extent.start(), (int) extent.end(), (byte) 0);
        }
        // The last page of series, which has none of the first metric.
        bytes[(int) place.position() + place.length() - place.rootLength() - 1] ^= 1;
        Files.write(path, bytes);

        var first = List.of(isIn(FIRST_TAG, List.of("m0")));
        assertThat(samples(first, SeriesChoice.ALL, true)).isNotEmpty();
        var last = List.of(isIn(FIRST_TAG, List.of("m9")));
        assertThatThrownBy(() -> samples(last, SeriesChoice.ALL, true))
                .isInstanceOf(TerraneException.Corrupt.class)
                .hasMessageContaining("damaged index of series");
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private String value(String name) {
        return switch (name) {
            case "host" -> "h" + random.nextInt(random.nextBoolean() ? 60 : 60_000);
            case "job" -> random.nextInt(50) == 0 ? "other" : "node";
            default -> any(ODD);
        };
    }

    private String metric() {
        return "m" + random.nextInt(random.nextBoolean() ? 4 : 600);
    }

    private Series metricSeries() {
        var labels =
                new TreeMap<String, String>(image.isEmpty() ? Map.of() : Map.of("image", image));
        for (var name : NAMES) {
            int oneIn = name.equals("rare") ? 2_000 : name.equals("host") ? 1 : 2;
            if (random.nextInt(oneIn) == 0 && random.nextInt(50) > 0) {
                labels.put(name, value(name));
            }
        }
        var json =
                labels.entrySet().stream()
                        .map(label -> quoted(label.getKey()) + ":" + quoted(label.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
        return new Series(List.of(metric(), json), labels, new TreeMap<>());
    }

    private static String quoted(String text) {
        var json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            boolean isEscaped = each < ' ' || each == '"' || each == '\\';
            json.append(isEscaped ? "\\" + "u%04x".formatted((int) each) : String.valueOf(each));
        }
        return json.append('"').toString();
    }

    private Series ordinarySeries() {
        var job = random.nextInt(20) == 0 ? "null" : metric();
        var host = random.nextInt(20) == 0 ? "null" : value("host");
        var labels = new HashMap<>(Map.of("job", job, "host", host));
        labels.values().removeIf("null"::equals);
        var port = Integer.toString(random.nextInt(1_000) - 100);
        return new Series(List.of(job, host, port), labels, new TreeMap<>());
    }

    private void write(List<Series> all, long time) {
        for (int from = 0; from < all.size(); from += 500) {
            var some = all.subList(from, Math.min(all.size(), from + 500));
            long[] times = random.longs(some.size(), 0, 2).map(n -> 10 * time + n).toArray();
            double[] values =
                    random.doubles(some.size())
                            .map(n -> time % 2 == 0 ? n : Math.rint(300 * n))
                            .toArray();
            var columns = new ArrayList<ColumnValues>();
            columns.add(
                    new ColumnValues.Longs(
                            TIME, schema.timeIndex().type(), Optional.empty(), times));
            long[] validity = new long[Math.ceilDiv(values.length, Long.SIZE)];
            for (int i = 0; i < values.length; i++) {
                boolean isNull = time > 0 && random.nextInt(100) == 0;
                values[i] = isNull ? Double.NaN : values[i];
                validity[i >> 6] |= isNull ? 0 : 1L << i;
            }
            columns.add(
                    new ColumnValues.Doubles(
                            VALUE, ColumnType.FLOAT64, Optional.of(validity), values));
            for (int tag = 0; tag < schema.tags().size(); tag++) {
                columns.add(column(some, tag));
            }
            byte[] bytes =
                    RowBatchCodec.encode(
                            new RowBatch(schema.version(), some.size(), columns), schema);
            memtable.append(new WalOffset(++offset), PackedBatch.read(bytes));
            for (int i = 0; i < times.length; i++) {
                var series = some.get(i);
                model.computeIfAbsent(
                                series.tags(),
                                _ -> new Series(series.tags(), series.labels(), new TreeMap<>()))
                        .samples()
                        .put(times[i], values[i]);
            }
        }
    }

    private ColumnValues column(List<Series> rows, int tag) {
        var column = schema.tags().get(tag);
        var texts = rows.stream().map(series -> series.tags().get(tag)).toList();
        if (column.id() == NUMBER_TAG) {
            long[] numbers = texts.stream().mapToLong(Long::parseLong).toArray();
            return new ColumnValues.Longs(NUMBER_TAG, column.type(), Optional.empty(), numbers);
        }
        long[] validity = new long[Math.ceilDiv(rows.size(), Long.SIZE)];
        for (int row = 0; row < rows.size(); row++) {
            validity[row >> 6] |= texts.get(row).equals("null") ? 0 : 1L << row;
        }
        return new ColumnValues.Bytes(
                column.id(),
                column.type(),
                Optional.of(validity),
                texts.stream()
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new),
                IntStream.range(0, rows.size()).toArray());
    }

    private static ParquetFooter footer(Path path) throws IOException {
        try (var file = RangeReader.open(path)) {
            return ParquetFooter.read(file);
        }
    }

    private void flush(boolean hasIndex) throws Exception {
        var path = folder.resolve("flush-" + offset + ".parquet");
        add(engine.write(memtable.snapshot(), schema, List.of(), path).getFirst(), hasIndex);
        memtable = new Memtable(schema);
    }

    private void merge() throws Exception {
        var merged = engine.merge(List.copyOf(files), List.of(), schema, folder.resolve("merged"));
        files.clear();
        add(merged.file().orElseThrow(), true);
    }

    private void add(FlushedFile file, boolean hasIndex) throws IOException {
        files.add(new SourceFile(file.path(), file.named(file.path().toString())));
        assertThat(footer(file.path()).seriesIndex().isPresent()).isEqualTo(hasIndex);
        try (var reader = RangeReader.open(file.path())) {
            assertThat(DataFileVerifier.verify(reader, schema).rowCount()).isPositive();
        }
    }

    private RegionEngine.RegionSources region() {
        return new RegionEngine.RegionSources(schema, files, memtable.snapshots());
    }

    private static Predicate isIn(int column, Collection<String> texts) {
        return new Predicate.In(column, texts.stream().<Literal>map(Literal.Text::new).toList());
    }

    private SeriesChoice.Condition condition(String name) {
        var ofHosts = any(List.of("", "h", "h1", "h59", "i", "h1 h3 h59 i", "g h10 h11 h9"));
        var prefixes = List.of((name.equals("host") ? ofHosts : "").split(" "));
        var begun = TextRanges.union(prefixes.stream().map(TextRanges::beginningWith));
        var ranges =
                any(
                        List.of(
                                begun,
                                begun,
                                TextRanges.greaterThan(value(name)),
                                TextRanges.lessThan(value(name)).and(begun),
                                TextRanges.lessThan(value(name))
                                        .and(TextRanges.greaterThan(value(name))),
                                TextRanges.equalTo(value(name)).complement()));
        int rest = random.nextInt(3);
        var values =
                random.nextBoolean()
                        ? new SeriesChoice.Listed(
                                Stream.generate(() -> value(name)).limit(1 + rest * rest).toList())
                        : new SeriesChoice.Tested(ranges, text -> text.hashCode() % 3 != rest);
        return new SeriesChoice.Condition(name, values, random.nextInt(3) == 0);
    }

    private static boolean holds(SeriesChoice.Condition condition, Series series) {
        var value = series.labels().get(condition.label());
        boolean isNamed =
                value != null
                        && switch (condition.values()) {
                            case SeriesChoice.Listed(var texts) -> texts.contains(value);
                            case SeriesChoice.Tested(var ranges, var test) ->
                                    ranges.contains(value.getBytes(StandardCharsets.UTF_8))
                                            && test.test(value);
                        };
        return isNamed != condition.isNegated();
    }

    private List<Series> expected(Set<String> firstTags, List<SeriesChoice.Condition> conditions) {
        return model.values().stream()
                .filter(series ->
                        firstTags.isEmpty() || firstTags.contains(series.tags().getFirst()))
                .filter(series -> conditions.stream().allMatch(each -> holds(each, series)))
                .toList();
    }

    private Set<String> metrics() {
        return Stream.generate(this::metric)
                .limit(any(List.of(1, 1, 3, 900)))
                .collect(Collectors.toSet());
    }

    private void checkLabels() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var metrics = metrics();
            var onTags = List.of(isIn(FIRST_TAG, metrics));
            var conditions =
                    Stream.generate(() -> condition(any(NAMES))).limit(random.nextInt(4)).toList();
            var expected = expected(metrics, conditions);
            checkSamples(onTags, conditions, expected);
            checkListing(onTags, conditions, expected);
            checkLimit(onTags, conditions, expected);
            var hosts = List.of(value("host"), value("host"), "h1");
            var onHost = new SeriesChoice.Condition("host", new SeriesChoice.Listed(hosts), false);
            var terms = LabelTerms.predicate("host", hosts).orElseThrow();
            checkRows(List.of(onTags.getFirst(), terms), expected(metrics, List.of(onHost)));
        }
    }

    private void checkTags() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var jobs = round % 2 == 0 ? Set.of(metric(), metric() + "0" + round) : Set.<String>of();
            var onTags = new ArrayList<Predicate>();
            if (!jobs.isEmpty()) {
                onTags.add(isIn(FIRST_TAG, jobs));
            }
            var port = new Literal.Whole(random.nextInt(1_000) - 100);
            var operator = jobs.isEmpty() ? PartitionExpr.Operator.EQ : PartitionExpr.Operator.LT;
            onTags.add(new Predicate.Compare(NUMBER_TAG, operator, port));
            java.util.function.Predicate<Series> hasPort =
                    series -> {
                        long own = Long.parseLong(series.tags().getLast());
                        return jobs.isEmpty() ? own == port.value() : own < port.value();
                    };
            checkRows(onTags, expected(jobs, List.of()).stream().filter(hasPort).toList());
            var conditions = List.of(condition("host"));
            checkSamples(
                    onTags,
                    conditions,
                    expected(jobs, conditions).stream().filter(hasPort).toList());
            var host = any(List.copyOf(model.values())).labels().getOrDefault("host", "none");
            var onHost =
                    new SeriesChoice.Condition(
                            "host", new SeriesChoice.Listed(List.of(host)), false);
            checkRows(
                    List.of(isIn(SECOND_TAG, List.of(host))), expected(Set.of(), List.of(onHost)));
        }
    }

    private void checkSamples(
            List<Predicate> onTags, List<SeriesChoice.Condition> conditions, List<Series> expected)
            throws InterruptedException {
        var found = samples(onTags, new SeriesChoice(conditions, Optional.empty()), true);
        found.values().removeIf(Map::isEmpty);
        assertThat(found)
                .as("%s", conditions)
                .isEqualTo(
                        expected.stream().collect(Collectors.toMap(Series::tags, Series::samples)));
    }

    /// A listing gets only series that meet the conditions, and enough to show all values.
    private void checkListing(
            List<Predicate> onTags, List<SeriesChoice.Condition> conditions, List<Series> expected)
            throws InterruptedException {
        var label = any(List.of(SeriesChoice.ALL_NAMES, SeriesChoice.METRIC, "host", any(NAMES)));
        Function<Series, Stream<String>> shown =
                series ->
                        switch (label) {
                            case SeriesChoice.ALL_NAMES ->
                                    Stream.concat(
                                            Stream.of(SeriesChoice.METRIC),
                                            series.labels().keySet().stream());
                            case SeriesChoice.METRIC -> Stream.of(series.tags().getFirst());
                            default -> Stream.ofNullable(series.labels().get(label));
                        };
        var found =
                samples(onTags, new SeriesChoice(conditions, Optional.of(label)), false).keySet();
        var allowed = expected.stream().map(Series::tags).collect(Collectors.toSet());
        assertThat(allowed.containsAll(found)).isTrue();
        assertThat(found.stream().map(model::get).flatMap(shown).collect(Collectors.toSet()))
                .as("%s of %s", label, conditions)
                .isEqualTo(expected.stream().flatMap(shown).collect(Collectors.toSet()));
    }

    /// Each source gives as many as the limit asks for, and no more.
    private void checkLimit(
            List<Predicate> onTags, List<SeriesChoice.Condition> conditions, List<Series> expected)
            throws InterruptedException {
        int limit = any(List.of(1, 7, 400));
        var choice = new SeriesChoice(conditions, Optional.empty(), limit);
        var found = samples(onTags, choice, false).keySet();
        var allowed = expected.stream().map(Series::tags).collect(Collectors.toSet());
        assertThat(allowed.containsAll(found)).isTrue();
        assertThat(found.size())
                .as("%d of %s", limit, conditions)
                .isBetween(Math.min(limit, expected.size()), limit * (files.size() + 1));
    }

    /// Asks in each way in which SQL is answered.
    private void checkRows(List<Predicate> conditions, List<Series> expected) throws Exception {
        var values =
                expected.stream()
                        .flatMap(series -> series.samples().values().stream())
                        .sorted()
                        .toList();
        var request =
                new ScanRequest(List.of(VALUE), TimeRange.ALL, conditions, ScanRequest.NO_LIMIT);
        assertThat(values(engine.scan(request, schema, files, memtable.snapshots())))
                .isEqualTo(values);
        var all = new RowRequest(request, new RowRequest.Selection.All());
        assertThat(values(engine.rows(all, region()))).isEqualTo(values);
        var tagIds = schema.tags().stream().map(Column::id).toList();
        var last = new RowRequest(request, new RowRequest.Selection.Last(tagIds));
        assertThat(values(engine.rows(last, region())))
                .isEqualTo(
                        expected.stream()
                                .map(series -> series.samples().lastEntry().getValue())
                                .sorted()
                                .toList());
        if (FlatPlanner.choice(request, region(), caches).isFaster()) {
            var piece = new PieceRequest(request, List.of(), new PieceRequest.Shape.Filtered());
            assertThat(engine.compute(piece, region()).stream().mapToLong(ScanPart::rowCount).sum())
                    .isEqualTo(values.size());
            return;
        }
        var count = new AggregateRequest.Aggregate(AggregateRequest.Function.COUNT, VALUE);
        var region = region();
        var groups =
                engine.aggregate(
                        new AggregateRequest(
                                TimeRange.ALL, conditions, 0, List.of(), List.of(count), 0),
                        region);
        assertThat(groups.stream().mapToLong(each -> each.size()).sum())
                .isEqualTo(values.isEmpty() ? 0 : 1);
        assertThat(region.rowsRead().sum()).isEqualTo(values.size());
    }

    private List<Double> values(RegionEngine.Rows rows) throws Exception {
        var values = new ArrayList<Double>();
        try (rows) {
            for (var part = rows.next(); part.isPresent(); part = rows.next()) {
                for (var row : ScanRows.of(part.get(), allocator)) {
                    values.add(row.getFirst() instanceof Double value ? value : Double.NaN);
                }
            }
        }
        return values.stream().sorted().toList();
    }

    private Map<List<String>, NavigableMap<Long, Double>> samples(
            List<Predicate> onTags, SeriesChoice choice, boolean hasValues)
            throws InterruptedException {
        var columns = new ArrayList<>(schema.tags().stream().map(Column::id).toList());
        if (hasValues) {
            columns.add(VALUE);
        }
        var found = new ConcurrentHashMap<List<String>, NavigableMap<Long, Double>>();
        var request = new ScanRequest(columns, TimeRange.ALL, onTags, ScanRequest.NO_LIMIT);
        engine.samples(request, region(), () -> new Collector(choice, found, new ArrayList<>()));
        return found;
    }

    /// Takes every series that it is offered.
    private record Collector(
            SeriesChoice choice,
            Map<List<String>, NavigableMap<Long, Double>> found,
            List<NavigableMap<Long, Double>> byNumber)
            implements SampleSink {
        /// So that wide selections are read in turns, each with its own search.
        @Override
        public long openSeriesMax(long samples) {
            return 3_000;
        }

        @Override
        public int open(List<String> tags) {
            var key = tags.stream().map(tag -> tag.isEmpty() ? "null" : tag).toList();
            byNumber.add(found.computeIfAbsent(key, _ -> new TreeMap<>()));
            return byNumber.size() - 1;
        }

        @Override
        public void add(int series, long[] times, double[] values, int from, int to) {
            for (int i = from; i < to; i++) {
                // A sample that comes twice gets a value that no series has.
                byNumber.get(series).merge(times[i], values[i], (_, _) -> -1.0);
            }
        }

        @Override
        public void add(int series, long time, NativeHistogram histogram) {
            throw new AssertionError("the table has no histograms");
        }

        @Override
        public void end() {}
    }
}
