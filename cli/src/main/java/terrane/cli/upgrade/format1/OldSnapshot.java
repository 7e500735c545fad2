package terrane.cli.upgrade.format1;

import terrane.core.ClusterId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.NodeRecord;

import java.util.List;

/// Reads a snapshot of the catalog in format 1.
final class OldSnapshot {
    private OldSnapshot() {}

    /// @throws TerraneException.Corrupt if the bytes are damaged or of another format
    static OldCatalog read(byte[] bytes) {
        return Checksummed.read(bytes, "catalog snapshot", OldSnapshot::catalog);
    }

    private static OldCatalog catalog(ByteReader in) {
        int form = in.version(2, "catalog");
        var catalog = new OldCatalog();
        catalog.cluster = in.optional(each -> new ClusterId(each.uuid()));
        catalog.nextTable = CoreTypeCodec.table(in);
        in.varint(); // the catalog's version
        in.varint(); // below which dropped tables are forgotten
        catalog.longestLease = CoreTypeCodec.duration(in);
        catalog.walPartitions = in.list(CoreTypeCodec::partition);
        catalog.nextWal = in.varint32();
        repeat(
                in,
                () -> {
                    var table = OldTables.table(in);
                    catalog.tables.put(table.id(), table);
                    in.varint(); // the version of the route
                    in.varint(); // when it changed
                });
        in.list(OldSnapshot::region).forEach(region -> catalog.regions.put(region.id(), region));
        in.list(OldSnapshot::node).forEach(node -> catalog.nodes.put(node.node().peer(), node));
        repeat(in, () -> procedure(in, catalog));
        repeat(
                in,
                () -> {
                    catalog.requests.add(in.string());
                    in.uuid();
                });
        repeat(
                in,
                () -> { // pins
                    in.uuid();
                    CoreTypeCodec.region(in);
                    CoreTypeCodec.partition(in);
                    in.varint();
                });
        repeat(
                in,
                () -> { // dropped tables
                    in.varint();
                    CoreTypeCodec.table(in);
                });
        if (form == 2 && in.list(ByteReader::uuid).isEmpty()) {
            throw in.corrupt("catalog of form 2 without a cancelled procedure");
        }
        return catalog;
    }

    private static void repeat(ByteReader in, Runnable element) {
        for (int left = in.count(1); left > 0; left--) {
            element.run();
        }
    }

    private static OldCatalog.Region region(ByteReader in) {
        var id = CoreTypeCodec.region(in);
        var wal = CoreTypeCodec.partition(in);
        var lead = OldTables.tagged(in, List.of(OldCatalog.Lead.values()), "leadership");
        if (lead == OldCatalog.Lead.HANDING_OVER) {
            CoreTypeCodec.node(in); // the source
            in.varint(); // its epoch
        }
        var holder = CoreTypeCodec.node(in);
        in.varint(); // its epoch
        var region =
                new OldCatalog.Region(
                        id,
                        wal,
                        lead,
                        holder,
                        CoreTypeCodec.epoch(in),
                        in.optional(CoreTypeCodec::procedure));
        in.varint(); // the flushed offset
        return region;
    }

    private static NodeRecord node(ByteReader in) {
        return new NodeRecord(
                CoreTypeCodec.node(in),
                CoreTypeCodec.address(in),
                CoreTypeCodec.address(in),
                in.string(),
                CoreTypeCodec.instant(in),
                in.bool(),
                in.bool(),
                in.list(CoreTypeCodec::incarnation));
    }

    private static void procedure(ByteReader in, OldCatalog catalog) {
        int kind = in.u8();
        var id = CoreTypeCodec.procedure(in);
        long version = in.varint();
        repeat(
                in,
                () -> { // stages
                    in.string();
                    in.signed();
                    in.optional(ByteReader::signed);
                });
        catalog.procedures.add(id);
        switch (kind) {
            case 1 -> {
                var region = OldMigration.readPlan(in).region();
                catalog.migrations.put(
                        id, new OldCatalog.Migrating(region, version, OldMigration.read(in)));
                in.optional(ByteReader::varint); // the epoch that it allocated
                OldMigration.skipMeasurements(in);
            }
            case 2 -> {
                var altering =
                        new OldCatalog.Altering(CoreTypeCodec.table(in), OldTables.schema(in));
                if (isUnderway(in)) {
                    catalog.alterations.put(id, altering);
                }
            }
            case 3 -> { // a drop, whose table has left the catalog
                OldTables.table(in);
                in.list(OldSnapshot::region);
                isUnderway(in);
            }
            default -> throw in.corrupt("unknown procedure " + kind);
        }
    }

    private static boolean isUnderway(ByteReader in) {
        int tag = in.u8();
        if (tag < 1 || tag > 3) {
            throw in.corrupt("unknown state " + tag);
        }
        if (tag == 3) {
            in.string(); // why it was abandoned
        }
        return tag == 1;
    }
}
