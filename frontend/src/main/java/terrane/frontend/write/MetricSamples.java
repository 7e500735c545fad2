package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.bytes.Utf8;
import terrane.core.cardinality.SeriesHash;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.core.rows.RowBatch;
import terrane.core.scan.SampleSink;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.ExemplarTable;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.frontend.session.Session;
import terrane.frontend.write.cardinality.RequestSeries;
import terrane.frontend.write.cardinality.SeriesAdmission;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.refused.RefusedRows;
import terrane.frontend.write.series.SampleColumns;
import terrane.frontend.write.series.SingleSamples;
import terrane.query.promql.Labels;
import terrane.query.result.JsonBuffer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The samples of one request. It leaves out bad series and counts them, so that they do not keep
/// the others from being written.
public final class MetricSamples {
    /// The metric whose labels say what the others are.
    public static final String METADATA = MetricTables.METADATA;

    /// Stands for the number of a text of labels that has none yet.
    public static final int NEW_TEXT = -1;

    /// Senders repeat metadata in every request; a frontend writes it so often.
    public static final Duration METADATA_INTERVAL = Duration.ofHours(1);

    /// Of a physical table that a sender creates.
    public static final TableSchema SCHEMA =
            MetricTables.physicalSchema(
                    new Column(
                            1,
                            "greptime_timestamp",
                            ColumnType.TIMESTAMP_MILLISECOND,
                            Column.Semantic.TIMESTAMP,
                            false),
                    new Column(
                            2, "greptime_value", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                    MergeMode.LAST_ROW);

    private static final byte[] NAME = Labels.NAME.getBytes(StandardCharsets.UTF_8);
    private static final int NAME_CHARS_MAX = 255;
    private static final int LABELS_MAX = 256;
    private static final int LABEL_BYTES_MAX = 1 << 16;

    /// Of all series. References to symbols let a small request have very many.
    private static final long TEXT_BYTES_MAX = HeapLimit.of(128L << 20, 16);

    /// As many as [RefusedRows] takes in a second.
    private static final int REFUSALS_MAX = RefusedRows.NEW_ENTRIES_MAX;

    /// Of the labels of one exemplar. Prometheus allows 128 characters.
    private static final int EXEMPLAR_BYTES_MAX = 4_096;

    private static final String LONG_EXEMPLAR =
            "its labels are too long: bytes_max=" + EXEMPLAR_BYTES_MAX;
    private static final String DROPPED_EXEMPLAR = "an exemplar is not stored: ";
    private static final String OUT_OF_BOUNDS =
            "the time of a sample is out of bounds; send milliseconds since 1970";

    /// A metric and the names of some labels, which many series have in common.
    public record Shape(String metric, List<String> labels) {}

    /// A request whose labels are decoded only as far as they are needed.
    public interface Request {
        int seriesCount();

        /// Adds the series that have one float sample.
        void findSingles(SingleSamples singles);

        /// @param isLeftOut by the rows of [#findSingles]; empty if that was not called
        /// @param sampleOfRow gets the number of each such row's sample; stays as it is if that is
        ///   left out or refused
        MetricSamples decode(boolean[] isLeftOut, int[] sampleOfRow) throws IOException;

        /// Only some rows of [#findSingles]. Any thread may call this.
        MetricSamples decode(int[] rows) throws IOException;
    }

    private final Dictionary shapeKeys = new Dictionary();
    private final List<Shape> shapes = new ArrayList<>();

    /// By the code of its key, the number of a shape.
    private final List<Integer> shapeOfKey = new ArrayList<>();

    /// By the numbers of the shapes.
    private final List<CachedShape> cachedShapes = new ArrayList<>();

    private final Map<CachedShape, Integer> numbersOfCached = HashMap.newHashMap(512);

    /// By the number of a shape, that of its native histograms, which also names their column. So
    /// the floats of a metric are written even if its histograms cannot be.
    private final Map<Integer, Integer> histogramShapes = new HashMap<>();

    private final List<ExemplarWriter.Exemplar> exemplars = new ArrayList<>();
    private long exemplarBytes;
    private long writtenExemplars;
    private final Dictionary labelTexts = new Dictionary();
    private final JsonBuffer key = new JsonBuffer();
    private final JsonBuffer json = new JsonBuffer();
    private final Set<Labels> metadata = new LinkedHashSet<>();

    /// Of the current series; -1 if it is left out.
    private int shape = -1;

    private int labelText;

    private int[] shapeOf = new int[256];
    private int[] labelsOf = new int[256];
    private long[] times = new long[256];
    private double[] values = new double[256];

    /// By row, as far as the last histogram; null for other samples.
    private byte[] @Nullable [] histograms = new byte[0][];

    private long writtenHistograms;

    /// The rows that a limit on series refuses.
    private final BitSet limited = new BitSet();

    private int count;
    private long refusedCount;
    private String reason = "";
    private String skipReason = "";

    /// Empty for the frontend's own jobs.
    private final Optional<RefusedRows.Protocol> protocol;

    private final Map<Refusal, Refused> refusals = new LinkedHashMap<>();

    private record Refusal(String metric, String reason) {}

    private record Refused(String series, long count) {}

    /// For samples of the frontend's own jobs, which report their failures themselves.
    public MetricSamples() {
        this.protocol = Optional.empty();
    }

    /// For samples of a sender.
    public MetricSamples(RefusedRows.Protocol protocol) {
        this.protocol = Optional.of(protocol);
    }

    /// Makes room for so many samples.
    public void expect(int samples) {
        if (samples > times.length) {
            shapeOf = Arrays.copyOf(shapeOf, samples);
            labelsOf = Arrays.copyOf(labelsOf, samples);
            times = Arrays.copyOf(times, samples);
            values = Arrays.copyOf(values, samples);
        }
    }

    /// Begins a series.
    public void series(Labels labels) {
        var others = labels.with(Labels.NAME, "");
        json.cut(0);
        key.cut(0);
        json.raw(others.toJson().getBytes(StandardCharsets.UTF_8));
        key.text(labels.value(Labels.NAME));
        for (int i = 0; i < others.size(); i++) {
            key.text(others.name(i));
        }
        begin(() -> labels);
    }

    /// Begins a series. Makes no strings if the labels are sorted and need no escapes, as nearly
    /// all do.
    ///
    /// @param pairs a name, its value, the next name, and so on
    public void series(List<ProtoMessage> pairs) {
        long bytes = 0;
        for (var text : pairs) {
            bytes += text.length();
        }
        if (bytes > LABEL_BYTES_MAX) {
            skipSeries("the labels of a series are too long: bytes_max=" + LABEL_BYTES_MAX);
        } else if (writePlain(pairs)) {
            begin(() -> Labels.of(toMap(pairs)));
        } else if (isAmbiguous(pairs)) {
            skipSeries(
                    "a series has a label twice, or one that is not UTF-8: "
                            + Labels.of(toMap(pairs)));
        } else {
            series(Labels.of(toMap(pairs)));
        }
    }

    /// Begins a series by the numbers that this request has given to its shape and its text.
    public void series(int shapeNumber, int textNumber) {
        shape = shapeNumber;
        labelText = textNumber;
    }

    /// The number of the current series' shape.
    public int shapeNumber() {
        return shape;
    }

    /// The number of the current series' text.
    public int textNumber() {
        return labelText;
    }

    /// The number of a text of labels that are known to be valid and short.
    ///
    /// @param labels the first `length` bytes are what [Labels#toJson] writes for all but the name
    public int number(byte[] labels, int length) {
        checkSize();
        return labelTexts.code(labels, 0, length);
    }

    public int number(CachedShape known) {
        var number = numbersOfCached.get(known);
        if (number == null) {
            checkSize();
            number = addShape(known);
            numbersOfCached.put(known, number);
        }
        return number;
    }

    private int addShape(CachedShape added) {
        cachedShapes.add(added);
        shapes.add(added.shape());
        return shapes.size() - 1;
    }

    private static boolean isAmbiguous(List<ProtoMessage> pairs) {
        return 2 * toMap(pairs).size() != pairs.size()
                || !pairs.stream()
                        .allMatch(
                                text -> Utf8.wellFormed(text.bytes(), text.from(), text.length()));
    }

    private static Map<String, String> toMap(List<ProtoMessage> pairs) {
        var map = new HashMap<String, String>();
        for (int i = 0; i < pairs.size(); i += 2) {
            map.put(pairs.get(i).text(), pairs.get(i + 1).text());
        }
        return map;
    }

    /// Writes what [Labels#toJson] would.
    private boolean writePlain(List<ProtoMessage> pairs) {
        json.cut(0);
        key.cut(0);
        json.raw('{');
        var previous = ProtoMessage.EMPTY;
        for (int i = 0; i < pairs.size(); i += 2) {
            var name = pairs.get(i);
            var value = pairs.get(i + 1);
            if (!isPlain(name)
                    || !isPlain(value)
                    || compare(name, previous.bytes(), previous.from(), previous.length()) <= 0) {
                return false;
            }
            previous = name;
            key.raw(name.bytes(), name.from(), name.length()).raw('"');
            if (compare(name, NAME, 0, NAME.length) == 0) {
                key.raw(value.bytes(), value.from(), value.length()).raw('"');
            } else {
                json.raw(json.size() == 1 ? "\"" : ",\"")
                        .raw(name.bytes(), name.from(), name.length());
                json.raw("\":\"").raw(value.bytes(), value.from(), value.length()).raw('"');
            }
        }
        json.raw('}');
        return true;
    }

    private static int compare(ProtoMessage text, byte[] other, int from, int length) {
        return Arrays.compare(
                text.bytes(), text.from(), text.from() + text.length(), other, from, from + length);
    }

    private static boolean isPlain(ProtoMessage text) {
        for (int i = text.from(); i < text.from() + text.length(); i++) {
            byte next = text.bytes()[i];
            if (next < ' ' || next == '"' || next == '\\') {
                return false;
            }
        }
        return text.length() > 0;
    }

    private void checkSize() {
        long shapeBytes = 8 * shapeKeys.sizeBytes() + 256L * numbersOfCached.size();
        if (labelTexts.sizeBytes() + shapeBytes > TEXT_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the request has too many labels; send fewer series at a time");
        }
    }

    private void begin(Supplier<Labels> source) {
        checkSize();
        if (json.size() > 2 * LABEL_BYTES_MAX) {
            skipSeries("the labels of a series are too long: bytes_max=" + LABEL_BYTES_MAX);
            return;
        }
        labelText = labelTexts.code(json.bytes(), 0, json.size());
        int code = shapeKeys.code(key.bytes(), 0, key.size());
        if (code == shapeOfKey.size()) {
            var names = source.get().toMap();
            var metric = names.remove(Labels.NAME);
            var added = new Shape(metric == null ? "" : metric, List.copyOf(names.keySet()));
            shapeOfKey.add(addShape(new CachedShape(added)));
        }
        shape = shapeOfKey.get(code);
    }

    /// Says why no table can have such series.
    static Optional<String> mistake(Shape shape) {
        boolean isValid =
                isName(shape.metric())
                        && shape.labels().size()
                                <= LABELS_MAX
                                        + (shape.labels().contains(MetricTables.HISTOGRAM) ? 1 : 0)
                        && shape.labels().stream().allMatch(MetricSamples::isName);
        return isValid
                ? Optional.empty()
                : Optional.of(
                        ("a series needs __name__, at most %d labels,"
                                        + " and names of 1 to %d characters: metric=%s")
                                .formatted(
                                        LABELS_MAX,
                                        NAME_CHARS_MAX,
                                        TerraneException.quoted(shape.metric())));
    }

    private static boolean isName(String name) {
        return !name.isBlank() && name.length() <= NAME_CHARS_MAX && name.indexOf(0) < 0;
    }

    private void skipSeries(String why) {
        shape = -1;
        skipReason = why;
        refuse(0, why);
    }

    /// Adds a sample to the current series.
    ///
    /// @param value [SampleSink#ABSENT] for a stale marker
    public void add(long millis, double value) {
        if (accepts(millis)) {
            addRow(shape, millis, value);
        }
    }

    /// Adds a sample to the current series.
    ///
    /// @param histogram with a schema that [NativeHistogram#checked] returns
    public void add(long millis, NativeHistogram histogram) {
        if (accepts(millis)) {
            addHistogram(
                    histogramShapes.computeIfAbsent(shape, this::withHistograms),
                    millis,
                    HistogramCodec.encode(histogram));
        }
    }

    /// Adds the stale marker of a native histogram. It is stored as any other, but the sender
    /// counts it as a histogram.
    public void addStaleHistogram(long millis) {
        if (accepts(millis)) {
            addHistogram(shape, millis, new byte[0]);
        }
    }

    private int withHistograms(int plain) {
        var labels = new ArrayList<>(shapes.get(plain).labels());
        labels.add(MetricTables.HISTOGRAM);
        return addShape(new CachedShape(new Shape(shapes.get(plain).metric(), labels)));
    }

    private void addHistogram(int ofShape, long millis, byte[] stored) {
        if (count >= histograms.length) {
            histograms = Arrays.copyOf(histograms, 2 * count + 16);
        }
        histograms[count] = stored;
        addRow(ofShape, millis, SampleSink.ABSENT);
    }

    private boolean accepts(long millis) {
        if (shape < 0 || !SampleColumns.isInBounds(millis)) {
            refuseOfSeries(shape < 0 ? skipReason : OUT_OF_BOUNDS);
            return false;
        }
        return true;
    }

    private void addRow(int ofShape, long millis, double value) {
        if (count == times.length) {
            expect(2 * count);
        }
        shapeOf[count] = ofShape;
        labelsOf[count] = labelText;
        times[count] = millis;
        values[count++] = value;
    }

    /// As [#addExemplar(long, double, Labels)].
    ///
    /// @param pairs a name, its value, the next name, and so on
    public void addExemplar(long millis, double value, List<ProtoMessage> pairs) {
        if (pairs.stream().mapToLong(text -> text.length() + 1).sum() > EXEMPLAR_BYTES_MAX) {
            dropExemplar(LONG_EXEMPLAR);
        } else if (isAmbiguous(pairs)) {
            dropExemplar("it has a label twice, or one that is not UTF-8");
        } else {
            addExemplar(millis, value, Labels.of(toMap(pairs)));
        }
    }

    /// Adds an exemplar to the current series. A bad one is only noted.
    public void addExemplar(long millis, double value, Labels labels) {
        byte[] own = labels.toJson().getBytes(StandardCharsets.UTF_8);
        if (shape < 0) {
            dropExemplar(skipReason);
        } else if (millis > ExemplarTable.MILLIS_MAX || millis < -ExemplarTable.MILLIS_MAX) {
            dropExemplar(OUT_OF_BOUNDS);
        } else if (own.length > EXEMPLAR_BYTES_MAX) {
            dropExemplar(LONG_EXEMPLAR);
        } else if (exemplarBytes > TEXT_BYTES_MAX) {
            dropExemplar("the request has too many; send fewer series at a time");
        } else {
            exemplarBytes += own.length + 64L;
            byte[] series = labelTexts.shared()[labelText];
            exemplars.add(new ExemplarWriter.Exemplar(shape, series, millis, value, own));
        }
    }

    /// Notes that an exemplar of the current series is not stored, although the request succeeds.
    public void dropExemplar(String why) {
        noteOfSeries(DROPPED_EXEMPLAR + why);
    }

    void dropExemplar(ExemplarWriter.Exemplar exemplar, String why) {
        var metric = shapes.get(exemplar.shape()).metric();
        note(
                metric,
                DROPPED_EXEMPLAR + why,
                () -> metric + new String(exemplar.series(), StandardCharsets.UTF_8),
                1);
    }

    /// Says what a metric is.
    public void describe(String metric, String type, String help, String unit) {
        describe(description(metric, type, help, unit));
    }

    /// @param description of [#description]
    public void describe(Labels description) {
        metadata.add(description);
    }

    /// The series of [#METADATA] that says what a metric is.
    public static Labels description(String metric, String type, String help, String unit) {
        return Labels.of(
                Map.of(
                        Labels.NAME,
                        METADATA,
                        "metric",
                        metric,
                        "type",
                        type,
                        "help",
                        help.substring(0, Math.min(help.length(), 1_024)),
                        "unit",
                        unit));
    }

    /// Counts samples that are left out. The client learns the first reason.
    public void refuse(String metric, long samples, String why) {
        refuse(samples, why);
        note(metric, why, () -> metric, samples);
    }

    private void refuse(long samples, String why) {
        refusedCount += samples;
        reason = reason.isEmpty() ? why : reason;
    }

    /// Counts a sample of the current series that is left out.
    public void refuseOfSeries(String why) {
        refuse(1, why);
        noteOfSeries(why);
    }

    private void noteOfSeries(String why) {
        note(metric(), why, () -> shape < 0 ? "" : text(shape, labelText), 1);
    }

    /// Counts the samples of some shapes as left out.
    ///
    /// @param reasons by the numbers of the shapes
    void refuseShapes(Map<Integer, String> reasons) {
        reasons.values().forEach(why -> refuse(0, why));
        for (int i = 0; i < count && !reasons.isEmpty(); i++) {
            int row = i;
            var why = reasons.get(shapeOf[row]);
            if (why != null) {
                refuse(1, why);
                var metric = shapes.get(shapeOf[row]).metric();
                note(metric, why, () -> text(shapeOf[row], labelsOf[row]), 1);
            }
        }
    }

    /// Leaves out the samples and exemplars of the series that a limit refuses.
    ///
    /// @param dataIds by the numbers of the shapes that belong to the physical table
    void limit(
            SeriesAdmission admission,
            Table physical,
            Map<Integer, String> dataIds,
            long deadlineNanos)
            throws InterruptedException {
        int[] rows = rows(isOfShapes(dataIds));
        var own = exemplars.stream().filter(each -> dataIds.containsKey(each.shape())).toList();
        var dropped =
                Collections.newSetFromMap(new IdentityHashMap<ExemplarWriter.Exemplar, Boolean>());
        admission
                .check(physical, series(dataIds, rows, own), deadlineNanos)
                .forEach((place, why) -> {
                    if (place < rows.length) {
                        int row = rows[place];
                        limited.set(row);
                        refuse(1, why);
                        note(
                                shapes.get(shapeOf[row]).metric(),
                                why,
                                () -> text(shapeOf[row], labelsOf[row]),
                                1);
                    } else {
                        dropped.add(own.get(place - rows.length));
                        dropExemplar(own.get(place - rows.length), why);
                    }
                });
        exemplars.removeIf(dropped::contains);
    }

    private int[] rows(IntPredicate isWanted) {
        int[] rows = new int[count];
        int found = 0;
        for (int row = 0; row < count; row++) {
            if (isWanted.test(row)) {
                rows[found++] = row;
            }
        }
        return found == count ? rows : Arrays.copyOf(rows, found);
    }

    private IntPredicate isOfShapes(Map<Integer, String> dataIds) {
        var numbers = new BitSet();
        dataIds.keySet().forEach(numbers::set);
        return row -> numbers.get(shapeOf[row]);
    }

    private RequestSeries series(
            Map<Integer, String> dataIds, int[] rows, List<ExemplarWriter.Exemplar> own) {
        var metrics =
                IntStream.range(0, shapes.size())
                        .mapToObj(i ->
                                new RequestSeries.Metric(
                                        shapes.get(i).metric(), dataIds.getOrDefault(i, "")))
                        .toList();
        long[] ofTexts = new long[labelTexts.size()];
        Arrays.setAll(ofTexts, text -> SeriesHash.of(labelTexts.shared()[text]));
        int[] metricOf = new int[rows.length + own.size()];
        long[] hashes = new long[metricOf.length];
        for (int i = 0; i < rows.length; i++) {
            metricOf[i] = shapeOf[rows[i]];
            hashes[i] = ofTexts[labelsOf[rows[i]]];
        }
        for (int i = 0; i < own.size(); i++) {
            metricOf[rows.length + i] = own.get(i).shape();
            hashes[rows.length + i] = SeriesHash.of(own.get(i).series());
        }
        return new RequestSeries(
                metrics,
                metricOf,
                hashes,
                i ->
                        i < rows.length
                                ? labelTexts.shared()[labelsOf[rows[i]]]
                                : own.get(i - rows.length).series());
    }

    /// The code for [#reason].
    public ErrorCode code() {
        return refusedCount == limited.cardinality()
                ? ErrorCode.TOO_MANY_SERIES
                : ErrorCode.INVALID_ARGUMENT;
    }

    private String text(int ofShape, int labels) {
        return shapes.get(ofShape).metric()
                + new String(labelTexts.shared()[labels], StandardCharsets.UTF_8);
    }

    private void note(String metric, String why, Supplier<String> series, long samples) {
        var refusal = new Refusal(metric, why);
        if (refusals.size() >= REFUSALS_MAX && !refusals.containsKey(refusal)) {
            refusal = new Refusal("", "further refusals of one request");
        }
        refusals.compute(
                refusal,
                (_, known) ->
                        known == null
                                ? new Refused(series.get(), samples)
                                : new Refused(known.series, known.count + samples));
    }

    /// Notes what was left out.
    void report(RefusedRows to, Session session) {
        protocol.ifPresent(sender ->
                refusals.forEach((refusal, refused) ->
                        to.add(
                                sender,
                                session.client(),
                                TableName.of(session.schema(), refusal.metric),
                                refusal.reason,
                                refused.series,
                                refused.count)));
    }

    /// Whether there is nothing to write or to report, apart from metadata.
    boolean isEmpty() {
        return shapes.isEmpty() && refusals.isEmpty();
    }

    public long refusedCount() {
        return refusedCount;
    }

    public String reason() {
        return reason;
    }

    public String metric() {
        return shape < 0 ? "" : shapes.get(shape).metric();
    }

    public Set<Labels> metadata() {
        return metadata;
    }

    public List<Shape> shapes() {
        return shapes;
    }

    /// As [#shapes].
    List<CachedShape> cachedShapes() {
        return cachedShapes;
    }

    /// How many samples were added; the next one gets this number.
    public int count() {
        return count;
    }

    /// The numbers of the shapes whose samples are native histograms.
    Collection<Integer> histogramShapes() {
        return histogramShapes.values();
    }

    List<ExemplarWriter.Exemplar> exemplars() {
        return exemplars;
    }

    /// How many of the written samples came as native histograms.
    public long writtenHistograms() {
        return writtenHistograms;
    }

    public long writtenExemplars() {
        return writtenExemplars;
    }

    void countWrittenExemplars(long written) {
        writtenExemplars = written;
    }

    /// The numbers of the samples that [#rows(Table, Map)] has.
    int[] written(Map<Integer, String> dataIds) {
        var isOwn = isOfShapes(dataIds);
        return rows(limited.isEmpty() ? isOwn : row -> isOwn.test(row) && !limited.get(row));
    }

    /// The rows of one physical table.
    ///
    /// @param dataIds by the numbers of the shapes that belong there
    public TableRows rows(Table physical, Map<Integer, String> dataIds) {
        var ids = new Dictionary();
        int[] idOf = new int[shapes.size()];

        dataIds.forEach((number, id) -> {
            byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
            idOf[number] = ids.code(bytes, 0, bytes.length);
        });
        int[] rows = written(dataIds);
        var batches = new ArrayList<RowBatch>();
        for (int from = 0; from < rows.length; from += RowBatch.ROWS_MAX) {
            batches.add(
                    batch(
                            physical.schema(),
                            ids,
                            idOf,
                            Arrays.copyOfRange(
                                    rows, from, Math.min(rows.length, from + RowBatch.ROWS_MAX))));
        }
        if (histograms.length > 0 && !physical.schema().keepsNoRows()) {
            writtenHistograms += Arrays.stream(rows).filter(row -> histogram(row) != null).count();
        }
        return new TableRows(physical, batches);
    }

    private RowBatch batch(TableSchema schema, Dictionary ids, int[] idOf, int[] rows) {

        var id =
                new ColumnValues.Bytes(
                        MetricTables.DATA_ID_COLUMN,
                        ColumnType.STRING,
                        Optional.empty(),
                        ids.entries(),
                        new int[rows.length]);
        var labels =
                new ColumnValues.Bytes(
                        MetricTables.LABELS_COLUMN,
                        ColumnType.STRING,
                        Optional.empty(),
                        labelTexts.entries(),
                        new int[rows.length]);
        for (int i = 0; i < rows.length; i++) {
            id.codes()[i] = idOf[shapeOf[rows[i]]];
            labels.codes()[i] = labelsOf[rows[i]];
        }
        var columns =
                new ArrayList<ColumnValues>(
                        List.of(
                                SampleColumns.times(schema, times, rows),
                                SampleColumns.values(values, rows),
                                id,
                                labels));
        if (!histogramShapes.isEmpty()) {
            histogramColumn(rows).ifPresent(columns::add);
        }
        return new RowBatch(schema.version(), rows.length, columns);
    }

    /// Without bytes for the stale marker of a histogram.
    private byte @Nullable [] histogram(int row) {
        return row < histograms.length ? histograms[row] : null;
    }

    private Optional<ColumnValues> histogramColumn(int[] rows) {
        var stored = new ArrayList<byte[]>();
        int[] codes = new int[rows.length];
        var present = new BitSet(rows.length);
        for (int i = 0; i < rows.length; i++) {
            byte[] bytes = histogram(rows[i]);
            if (bytes != null && bytes.length > 0) {
                codes[i] = stored.size();
                stored.add(bytes);
                present.set(i);
            }
        }
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ColumnValues.Bytes(
                                MetricTables.HISTOGRAM_COLUMN,
                                ColumnType.BINARY,
                                SampleColumns.validity(present, rows.length),
                                stored.toArray(byte[][]::new),
                                codes));
    }
}
