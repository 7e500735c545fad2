package terrane.frontend.protocol.influx;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RegionLocator;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.plan.TableLookup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Whatever [FastLineParser] reads is what [LineParser] reads.
class FastLineParserTest {
    private static final long NOW = 1_700_000_000_123_456_789L;

    private static final List<Precision> PRECISIONS = List.of(Precision.values());

    private final Map<String, Table> tables = new LinkedHashMap<>();
    private final FastLineParser parser =
            new FastLineParser(
                    new TableLookup() {
                        @Override
                        public Optional<Table> table(TableName name) {
                            return Optional.ofNullable(tables.get(name.table()));
                        }

                        @Override
                        public List<Table> all() {
                            return List.copyOf(tables.values());
                        }
                    },
                    7);

    FastLineParserTest() {
        put(
                1,
                "cpu",
                PartitionRule.SINGLE,
                ColumnType.TIMESTAMP_NANOSECOND,
                "t:host",
                "t:dc",
                "f:a:Int64",
                "f:b:Float64",
                "f:c:String",
                "f:d:Boolean",
                "f:e:UInt64",
                "f:g:Int8",
                "f:h:Float32");
        var rule =
                new PartitionRule(
                        List.of("host"), List.of(compare(Operator.LT), compare(Operator.GT_EQ)));
        put(2, "m n", rule, ColumnType.TIMESTAMP_MILLISECOND, "t:host", "f:a:Int64", "f:b:Float64");
    }

    private static PartitionExpr compare(Operator operator) {
        return new PartitionExpr.Comparison("host", operator, new Literal.Text("h5"));
    }

    private void put(int id, String name, PartitionRule rule, ColumnType time, String... columns) {
        var all = new ArrayList<Column>();
        for (var column : columns) {
            var parts = column.split(":", 3);
            boolean isTag = parts[0].equals("t");
            var type = isTag ? ColumnType.STRING : ColumnType.ofLabel(parts[2]).orElseThrow();
            all.add(
                    new Column(
                            all.size() + 1,
                            parts[1],
                            type,
                            isTag ? Semantic.TAG : Semantic.FIELD,
                            true));
        }
        all.add(new Column(all.size() + 1, "ts", time, Semantic.TIMESTAMP, false));
        var schema = new TableSchema(id, all, MergeMode.LAST_NON_NULL);
        tables.put(
                name,
                new Table(
                        new TableId(1024 + id), TableName.of(name), schema, rule, new TreeMap<>()));
    }

    /// The rows of each region in their order, or empty.
    private Optional<Map<String, List<String>>> fast(byte[] text, Precision precision) {
        byte[] in = Arrays.copyOf(text, text.length + FastLineParser.SPARE_BYTES);
        return parser.parse(TableName.SCHEMA, in, text.length, precision, NOW)
                .map(regions -> {
                    var rows = new TreeMap<String, List<String>>();
                    for (var batches : regions) {
                        int number = 0;
                        for (var batch : batches) {
                            assertThat(batch.number()).isEqualTo(number++);
                            var decoded = RowBatchCodec.decode(batch.bytes());
                            assertThat(decoded.rowCount()).isEqualTo(batch.rowCount());
                            var into =
                                    rows.computeIfAbsent(
                                            batch.region().toString(), _ -> new ArrayList<>());
                            for (int row = 0; row < decoded.rowCount(); row++) {
                                into.add(row(decoded, row));
                            }
                        }
                    }
                    return rows;
                });
    }

    private Map<String, List<String>> slow(byte[] text, Precision precision) {
        var rows = new TreeMap<String, List<String>>();
        for (var points : LineParser.parse(text, text.length, precision, NOW)) {
            var table = tables.get(points.measurement());
            assertThat(table).as(points.measurement()).isNotNull();
            assertThat(PointsBinder.missing(points, table.schema())).isEmpty();
            var locator = new RegionLocator(table.partitions(), table.schema());
            for (var batch : PointsBinder.bind(points, table.schema())) {
                int[] regions = locator.locate(batch);
                for (int row = 0; row < batch.rowCount(); row++) {
                    var region = table.id().region(regions[row]).toString();
                    rows.computeIfAbsent(region, _ -> new ArrayList<>()).add(row(batch, row));
                }
            }
        }
        return rows;
    }

    private static String row(RowBatch batch, int row) {
        var cells = new TreeMap<Integer, String>();
        for (var column : batch.columns()) {
            if (!column.isNull(row)) {
                cells.put(column.columnId(), cell(column, row));
            }
        }
        return cells.toString();
    }

    private static String cell(ColumnValues values, int row) {
        return switch (values) {
            case ColumnValues.Longs longs -> Long.toString(longs.values()[row]);
            case ColumnValues.Doubles doubles ->
                    values.type() == ColumnType.FLOAT32
                            ? Float.toString((float) doubles.values()[row])
                            : Double.toString(doubles.values()[row]);
            case ColumnValues.Bytes bytes ->
                    new String(bytes.dictionary()[bytes.codes()[row]], StandardCharsets.UTF_8);
        };
    }

    private void readsTheSame(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        assertThat(fast(bytes, Precision.NANOSECONDS))
                .as(text)
                .contains(slow(bytes, Precision.NANOSECONDS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cpu,host=h1,dc=x a=1i,b=2.5 1\ncpu,host=h2,dc=x a=-17i,b=-2.25 2",
                "cpu,dc=x,host=h1 a=1i 1\ncpu,host=h1,dc=x a=2i 2\n\n",
                "cpu a=9223372036854775807i,e=18446744073709551615u,g=-128i",
                "cpu a=-9223372036854775808i,b=-0.0,d=t 5\ncpu d=FALSE,c=\"x, y=z\" 6\n",
                "cpu b=1e3 1\ncpu b=12345678.87654321 1\ncpu b=98.12345678901234567 1\ncpu b=1. 1",
                "cpu b=0.1,h=0.1 1\ncpu b=1234567890123456,h=3 1\ncpu b=0.000000000000001 1",
                "cpu a=12345678i 1\ncpu a=1234567890123456i 1\ncpu a=12345678901234567i 1",
                "m\\ n,host=h1 a=1i 1999999\nm\\ n,host=h7 a=2i -1999999\nm\\ n a=3i 5",
                "cpu,host=a\\ b\\,\\=c a=1i 1\r\ncpu,host=ü a=2i 1\r\n",
                "cpu,host=h1 a=1i 1\nm\\ n b=7 1\ncpu,host=h1 a=1i,b=1 1\ncpu a=1i,c=\"\" 2",
            })
    void ordinaryLinesAreReadFast(String text) {
        readsTheSame(text);
        readsTheSame(text);
    }

    @Test
    void requestsThatNeedErrorsOrNewColumnsAreLeftAlone() {
        for (var text :
                List.of(
                        "cpu,host=h1 new=1i 1",
                        "cpu,rack=1 a=1i 1",
                        "unknown a=1i",
                        "cpu a=1 1",
                        "cpu g=128i 1",
                        "cpu h=-4e38 1",
                        "cpu a=1i,a=2i 1",
                        "cpu,host=a,host=b a=1i 1",
                        "cpu,host= a=1i 1",
                        "cpu a=1i 1 2",
                        "cpu a=1i x",
                        "cpu a= 1",
                        "cpu\ncpu a=1i 1",
                        "cpu c=\"x 1",
                        "cpu a=1i,",
                        "cpu b=1.5.5 1")) {
            assertThat(fast(text.getBytes(StandardCharsets.UTF_8), Precision.NANOSECONDS))
                    .as(text)
                    .isEmpty();
        }
    }

    @Test
    void changedTableIsLearnedAgain() {
        readsTheSame("cpu,host=h1 a=1i 1");
        put(1, "cpu", PartitionRule.SINGLE, ColumnType.TIMESTAMP_SECOND, "t:host", "f:a:Float64");
        var text = "cpu,host=h1 a=1 1000000000".getBytes(StandardCharsets.UTF_8);
        fast(text, Precision.NANOSECONDS);
        readsTheSame("cpu,host=h1 a=1 1000000000");
        tables.remove("cpu");
        assertThat(fast(text, Precision.NANOSECONDS)).isEmpty();
    }

    @Test
    void manyRowsAreSplitIntoSeveralBatches() {
        var text = new StringBuilder();
        for (int i = 0; i < 150_000; i++) {
            text.append("m\\ n,host=h").append(i % 9_000).append(" a=").append(i).append("i ");
            text.append(i * 1_000_000L).append('\n');
        }
        readsTheSame(text.toString());
    }

    /// So neither the parser nor the datanode handles them again.
    @Test
    void tagsOfABatchAreTheSameWhateverTheOrderOfItsRows() {
        var random = new Random(3);
        var hosts = new ArrayList<>(IntStream.range(0, 2_000).boxed().toList());
        var tags = new HashSet<String>();
        for (int round = 0; round < 6; round++) {
            var text = new StringBuilder();
            for (int tick = 0; tick < 2; tick++) {
                for (int host : hosts) {
                    text.append("cpu,dc=x\\ y,host=h").append(host).append(" a=").append(host);
                    text.append("i ").append(tick).append('\n');
                }
                Collections.shuffle(hosts, random);
            }
            readsTheSame(text.toString());
            byte[] lines = text.toString().getBytes(StandardCharsets.UTF_8);
            byte[] in = Arrays.copyOf(lines, lines.length + FastLineParser.SPARE_BYTES);
            var parsed =
                    parser.parse(TableName.SCHEMA, in, lines.length, Precision.NANOSECONDS, NOW)
                            .orElseThrow();
            var batch = PackedBatch.read(parsed.getFirst().getFirst().bytes());
            tags.add(HexFormat.of().formatHex(batch.bytes(), batch.tagsFrom(), batch.tagsTo()));
        }
        assertThat(tags).hasSize(1);
    }

    /// Random lines, then the same with bytes changed at random: if the fast parser accepts them,
    /// the other one does too, and reads the same.
    @Test
    void randomRequestsAreReadAlike() {
        var random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            var text = new StringBuilder();
            for (int line = random.nextInt(6); line >= 0; line--) {
                text.append(randomLine(random));
            }
            byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
            for (int change = random.nextInt(3); change > 0; change--) {
                bytes[random.nextInt(bytes.length)] =
                        (byte) " ,=\\\"\n\r\t#i.0519-tüx\0".charAt(random.nextInt(19));
            }
            var precision = PRECISIONS.get(random.nextInt(PRECISIONS.size()));
            var rows = fast(bytes, precision);
            if (rows.isPresent()) {
                accepted++;
                assertThat(rows)
                        .as(new String(bytes, StandardCharsets.UTF_8))
                        .contains(slowOrFail(bytes, precision));
            }
        }
        assertThat(accepted).isGreaterThan(5_000);
    }

    private Map<String, List<String>> slowOrFail(byte[] bytes, Precision precision) {
        try {
            return slow(bytes, precision);
        } catch (TerraneException e) {
            throw new AssertionError(new String(bytes, StandardCharsets.UTF_8), e);
        }
    }

    private static String randomLine(Random random) {
        var line = new StringBuilder(random.nextInt(3) == 0 ? "m\\ n" : "cpu");
        boolean isCpu = line.charAt(0) == 'c';
        if (random.nextInt(4) > 0) {
            line.append(",host=h").append(random.nextInt(12));
        }
        if (isCpu && random.nextBoolean()) {
            line.append(",dc=").append(random.nextBoolean() ? "x\\ y" : "z");
        }
        line.append(" a=").append(number(random)).append('i');
        if (random.nextBoolean()) {
            line.append(",b=").append(number(random));
            if (random.nextBoolean()) {
                line.append('.').append(Math.abs(random.nextLong() >> random.nextInt(64)));
            }
        }
        if (isCpu && random.nextInt(3) == 0) {
            line.append(",c=\"text ").append(random.nextInt(3)).append('"');
            line.append(",d=").append(random.nextBoolean() ? "true" : "f");
        }
        if (random.nextInt(5) > 0) {
            line.append(' ').append(number(random) >> 24);
        }
        return line.append('\n').toString();
    }

    private static long number(Random random) {
        return random.nextLong() >> random.nextInt(64);
    }
}
