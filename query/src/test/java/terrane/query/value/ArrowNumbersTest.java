package terrane.query.value;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.FloatingPointVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.Types.MinorType;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;

import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/// Whatever value is read directly, the conversion of constants takes too, and makes the same of
/// it.
class ArrowNumbersTest {
    private static final ZonedDateTime NOW =
            ZonedDateTime.parse("2026-01-01T00:00:00-05:00[America/New_York]");
    private static final double[] FACTORS = {1, 1, 1, 0.1, -0.0, 1e30, Double.NaN, 1e308};

    private final Random random = new Random(32);

    static Stream<ArrowType> types() {
        var plain = "BIT TINYINT SMALLINT INT BIGINT UINT1 UINT2 UINT4 UINT8 FLOAT4 FLOAT8 DATEDAY";
        var all = new ArrayList<ArrowType>(List.of(new ArrowType.Decimal(38, 0, 128)));
        Stream.of(plain.split(" ", -1)).forEach(name -> all.add(MinorType.valueOf(name).getType()));
        Stream.of(TimeUnit.values()).forEach(unit -> all.add(new ArrowType.Timestamp(unit, "UTC")));
        return all.stream();
    }

    @ParameterizedTest
    @MethodSource("types")
    void valuesAreThoseOfACast(ArrowType source) {
        int compared = 0;
        try (var allocator = new RootAllocator();
                var vector = Field.nullable("v", source).createVector(allocator)) {
            vector.allocateNew();
            vector.setValueCount(1);
            for (int round = 0; round < 300; round++) {
                long edge = (random.nextBoolean() ? 1L : -1L) << random.nextInt(Long.SIZE);
                set(
                        vector,
                        round % 2 == 0 ? edge + random.nextInt(-1, 2) : random.nextLong() % edge);
                compared += compare(vector);
            }
        }
        assertThat(compared).isGreaterThan(50);
    }

    private static int compare(FieldVector vector) {
        int compared = 0;
        for (var type : ColumnType.plain()) {
            var direct = read(vector, type);
            if (direct.isPresent()) {
                var column = new Column(1, "v", type, Column.Semantic.FIELD, true);
                assertThat(direct)
                        .as("as %s", type)
                        .contains(ArrowValues.cast(vector, 0, column, NOW));
                compared++;
            }
        }
        return compared;
    }

    private static Optional<TypedValue> read(FieldVector vector, ColumnType type) {
        try {
            return switch (type.physical()) {
                case LONG ->
                        ArrowNumbers.longs(vector, type)
                                .map(reader -> new TypedValue.Whole(reader.applyAsLong(0)));
                case DOUBLE ->
                        ArrowNumbers.doubles(vector, type)
                                .map(reader -> new TypedValue.Real(reader.applyAsDouble(0)));
                case BYTES -> Optional.empty();
            };
        } catch (ArithmeticException e) {
            return Optional.empty();
        }
    }

    private void set(FieldVector vector, long value) {
        switch (vector) {
            case BitVector bits -> bits.set(0, (int) (value & 1));
            case BaseIntVector integers -> integers.setWithPossibleTruncate(0, value);
            case FloatingPointVector reals ->
                    reals.setWithPossibleTruncate(
                            0, (double) value * FACTORS[random.nextInt(FACTORS.length)]);
            case DecimalVector sums ->
                    sums.set(0, BigDecimal.valueOf(value).multiply(BigDecimal.TWO));
            case DateDayVector days -> days.set(0, (int) value);
            default -> ((TimeStampVector) vector).set(0, value);
        }
    }
}
