package terrane.sim.log;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.ColumnType;
import terrane.core.wal.WalRecord;
import terrane.sim.world.World;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Resolves the series numbers of one region's log, without the product's memtable, and checks
/// their rules: a number is defined once, below each record that uses it, and no replay begins
/// between the two.
public final class SeriesNumberChecker {
    private final World world;
    private final RegionId region;
    private final int hostId;
    private final Map<Name, Definition> definitions = new LinkedHashMap<>();

    /// By the offset of a record, the lowest one with a definition that it uses.
    private final TreeMap<Long, Long> needs = new TreeMap<>();

    /// The highest offset at which a replay may begin, or at which replicas forget their series.
    private long boundary;

    private record Name(Epoch epoch, long dictionary, int number) {}

    /// @param host the only tag of the simulation's tables
    private record Definition(long offset, byte[] host) {}

    /// @param hostId of the column of the only tag
    public SeriesNumberChecker(World world, RegionId region, int hostId) {
        this.hostId = hostId;
        this.world = world;
        this.region = region;
    }

    /// The rows of a record that replay applies, with their tags.
    public RowBatch decode(WalRecord.Rows record, WalOffset offset) {
        if (!NumberedBatch.isNumbered(record.batch())) {
            var packed = PackedBatch.read(record.batch());
            if (packed.isTruncate()) {
                addBoundary(offset);
            }
            return RowBatchCodec.decode(packed);
        }
        var batch = NumberedBatch.decode(record.batch());
        var epoch = record.header().epoch();
        batch.definitions().ifPresent(tags -> define(epoch, batch, tags.tags().getFirst(), offset));
        byte[][] hosts = new byte[batch.numbers().length][];
        Arrays.setAll(
                hosts, i -> use(new Name(epoch, batch.dictionary(), batch.numbers()[i]), offset));
        long[] series = new long[batch.rows().rowCount()];
        batch.rows().readSeries(series, 0);
        int[] codes = Arrays.stream(series).mapToInt(Math::toIntExact).toArray();
        var rows = RowBatchCodec.decode(batch.rows());
        var columns = new ArrayList<>(rows.columns());
        columns.addFirst(
                new ColumnValues.Bytes(hostId, ColumnType.STRING, Optional.empty(), hosts, codes));
        return new RowBatch(rows.schemaVersion(), rows.rowCount(), columns);
    }

    private void define(Epoch epoch, NumberedBatch batch, PackedBatch.Tag host, WalOffset offset) {
        for (int i = 0; i < batch.definedCount(); i++) {
            var name = new Name(epoch, batch.dictionary(), batch.firstNumber() + i);
            var definition = new Definition(offset.value(), host.values()[host.codes()[i] - 1]);
            if (definitions.put(name, definition) != null) {
                fail("a series number is given twice", name, offset.value());
            }
        }
    }

    private byte[] use(Name name, WalOffset offset) {
        var definition = definitions.get(name);
        if (definition == null) {
            fail("a series number is not defined", name, offset.value());
            return "h0-0".getBytes(StandardCharsets.UTF_8);
        }
        if (definition.offset() < offset.value()) {
            needs.merge(offset.value(), definition.offset(), Math::min);
            check(offset.value(), definition.offset());
        }
        return definition.host();
    }

    /// No record from this offset on may use a definition below it: it is the flushed offset of a
    /// manifest, or that of a TRUNCATE.
    public void addBoundary(WalOffset offset) {
        if (offset.value() > boundary) {
            boundary = offset.value();
            needs.tailMap(boundary).forEach(this::check);
        }
    }

    private void check(long offset, long definedAt) {
        if (definedAt < boundary && boundary <= offset) {
            fail(
                    "a record needs a definition that replay lacks",
                    "defined_at=" + definedAt,
                    offset);
        }
    }

    /// How many records have used the definition of an earlier one.
    public int dependentCount() {
        return needs.size();
    }

    private void fail(String what, Object detail, long offset) {
        world.fail("%s: region=%s offset=%d %s".formatted(what, region, offset, detail));
    }
}
