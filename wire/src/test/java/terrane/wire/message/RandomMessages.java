package terrane.wire.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.ProcedureId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Makes a message of any type from a seed, by its record components; so a component that is added
/// later is covered without a word here.
final class RandomMessages {
    private static final int DEPTH_MAX = 8;

    private static final Set<Class<?>> LATER =
            Set.of(
                    RowExpr.Label.class,
                    RowExpr.LabelTest.class,
                    RowExpr.TextLength.class,
                    RowExpr.MathCall.class,
                    RowExpr.Draw.class,
                    RowExpr.Lookup.class,
                    RowExpr.Period.class,
                    RowExpr.Calendar.class,
                    RepartitionOrder.ByHash.class,
                    RegionRequest.Compute.class,
                    PartitionExpr.HashRange.class,
                    Predicate.InShare.class);

    /// The golden file has only so many; PieceCodecTest has the later ones.
    private static final Map<Class<?>, Integer> KNOWN_COMPONENTS =
            Map.of(
                    PieceRequest.class,
                    3,
                    PieceRequest.Shape.Top.class,
                    2,
                    PieceRequest.Shape.TopOfGroups.class,
                    4);

    private long state;

    RandomMessages(long seed) {
        state = seed;
    }

    /// SplitMix64 (Steele, Lea, Flood 2014).
    private long next() {
        state += 0x9E3779B97F4A7C15L;
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    private int below(int bound) {
        return (int) Long.remainderUnsigned(next(), bound);
    }

    /// Numbers of every length, not mostly long ones.
    private long number() {
        return next() >> below(64);
    }

    Object message(Class<?> type) {
        return value(type, 0);
    }

    private Object value(Type type, int depth) {
        if (type instanceof ParameterizedType generic) {
            return container(generic, depth);
        }
        var plain = (Class<?>) type;
        if (plain == Epoch.class) {
            return new Epoch(number() & Long.MAX_VALUE);
        }
        if (plain == WalOffset.class) {
            return new WalOffset(number() & Long.MAX_VALUE);
        }
        if (plain == Address.class) {
            return new Address("host-" + below(100), below(65_536));
        }
        if (plain == ColumnType.class) {
            int precision = below(ColumnType.PRECISION_MAX) + 1;
            var plainTypes = ColumnType.plain();
            return below(4) == 0
                    ? ColumnType.decimal(precision, below(precision + 1))
                    : plainTypes.get(below(plainTypes.size()));
        }
        if (plain == Table.class) { // no message has a logical table
            return new Table(
                    (TableId) value(TableId.class, depth + 1),
                    (TableName) value(TableName.class, depth + 1),
                    (TableSchema) value(TableSchema.class, depth + 1),
                    (PartitionRule) value(PartitionRule.class, depth + 1));
        }
        if (plain == PartitionRule.class) {
            var columns = Stream.generate(this::text).limit(below(4)).toList();
            return new PartitionRule(
                    columns,
                    Stream.generate(() -> (PartitionExpr) value(PartitionExpr.class, depth + 2))
                            .limit(below(4))
                            .toList());
        }
        if (plain == Ancestry.class) {
            return ancestry();
        }
        if (plain == CatalogObject.Document.class) {
            var kind = below(2) == 0 ? ObjectKey.Kind.PIPELINE : ObjectKey.Kind.RULES;
            var key = new ObjectKey(kind, (TableName) value(TableName.class, depth + 1));
            var owner = below(2) == 0 ? Optional.of(text()) : Optional.<String>empty();
            return new CatalogObject.Document(key, text(), owner, (Instant) leaf(Instant.class));
        }
        if (plain.isRecord()) {
            return record(plain, depth);
        }
        if (plain.isEnum()) {
            return constant(plain);
        }
        boolean isOneOf = plain.isSealed() && plain != ByteBuffer.class;
        return isOneOf ? oneOf(plain, depth) : leaf(plain);
    }

    /// The golden files were drawn from the constants before `RANKS` and `LOWER_LIKE`.
    private Object constant(Class<?> type) {
        var constants =
                Stream.of(type.getEnumConstants())
                        .filter(each ->
                                !(each instanceof PieceRequest.Reduction reduction)
                                        || reduction.compareTo(PieceRequest.Reduction.RANKS) < 0)
                        .filter(each -> !each.equals(RowExpr.TextRelation.LOWER_LIKE))
                        .toList();
        return constants.get(below(constants.size()));
    }

    private Ancestry ancestry() {
        var table = new TableId(below(100_000));
        var before = PartitionRule.hashed(new PartitionHash(below(9), below(2) == 0), 3);
        var rule = before.replace(List.of(1), List.of(), List.of(before.share(1)), 7, false);
        return new Ancestry(
                new ProcedureId(new UUID(next(), next())),
                List.of(new Ancestry.Parent(table.region(1), before.share(1))),
                List.of(table.region(7)),
                rule);
    }

    private Object container(ParameterizedType type, int depth) {
        var raw = type.getRawType();
        var element = type.getActualTypeArguments()[0];
        if (raw == Optional.class) {
            return below(2) == 0 ? Optional.empty() : Optional.of(value(element, depth + 1));
        }
        if (raw == List.class) {
            return Stream.generate(() -> value(element, depth + 1)).limit(below(4)).toList();
        }
        if (raw == SortedMap.class) {
            var map = new TreeMap<String, String>();
            map.put(text(), text());
            return map;
        }
        throw new AssertionError("no way to make a " + type);
    }

    private Object record(Class<?> type, int depth) {
        if (type == PartitionHash.class) { // of series, as the golden files have it
            return new PartitionHash(
                    (int) value(int.class, depth + 1), (boolean) value(boolean.class, depth + 1));
        }
        var all = type.getRecordComponents();
        var components = Arrays.copyOf(all, KNOWN_COMPONENTS.getOrDefault(type, all.length));
        var types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new);
        var values =
                Arrays.stream(components).map(c -> value(c.getGenericType(), depth + 1)).toArray();
        try {
            var constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no way to make a " + type, e);
        }
    }

    private Object oneOf(Class<?> type, int depth) {
        // A choice that is later than a golden file would change that file's samples of `Analyze`.
        var choices =
                Arrays.stream(type.getPermittedSubclasses())
                        .filter(choice -> !LATER.contains(choice))
                        .toArray(Class<?>[]::new);
        // The last one of every sealed type refers to no other of its kind.
        return value(
                choices[depth > DEPTH_MAX ? choices.length - 1 : below(choices.length)], depth);
    }

    private Object leaf(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "int", "Integer" -> (int) number() & Integer.MAX_VALUE;
            case "long", "Long" -> number();
            case "double" -> Double.longBitsToDouble(next() & 0x7FE_FFFF_FFFF_FFFFL);
            case "boolean", "Boolean" -> below(2) == 0;
            case "String" -> text();
            case "byte[]" -> text().repeat(below(20)).getBytes(UTF_8);
            case "int[]" -> IntStream.generate(() -> below(1 << 26)).limit(below(4)).toArray();
            case "long[]" -> LongStream.generate(this::next).limit(below(4)).toArray();
            case "ByteBuffer" -> ByteBuffer.wrap(text().repeat(below(20)).getBytes(UTF_8));
            case "Duration" -> Duration.ofNanos(number());
            case "Instant" -> Instant.ofEpochMilli(number());
            case "UUID" -> new UUID(next(), next());
            default -> throw new AssertionError("no way to make a " + type);
        };
    }

    private String text() {
        return List.of("", "a", "host = 'x'", "grüße", "温度", "🌋", "z".repeat(200)).get(below(7));
    }
}
