package terrane.core.catalog;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.AccessCodec;
import terrane.core.balance.BalancePolicy;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.logical.LogicalTableCodec;
import terrane.core.table.TableCodec;
import terrane.core.wal.PrunePin;

import java.util.Map;
import java.util.TreeMap;

/// Encodes the whole catalog for a snapshot.
final class CatalogCodec {
    /// The form of format level 2.
    private static final int FORM_WITHOUT_LEVEL = 1;

    /// The level follows, in this and every later release. Form 2 belongs to format level 1.
    private static final int FORM_WITH_LEVEL = 3;

    private CatalogCodec() {}

    static void encode(Catalog catalog, Access access, ByteWriter out) {
        if (catalog.formatLevel.equals(FormatLevel.RELEASE_2)) {
            out.u8(FORM_WITHOUT_LEVEL);
        } else {
            out.u8(FORM_WITH_LEVEL).varint(catalog.formatLevel.number());
        }
        out.optional(catalog.cluster, (o, id) -> o.uuid(id.value()));
        CoreTypeCodec.table(out, catalog.nextTable);
        out.varint(catalog.version).varint(catalog.droppedFloor);
        CoreTypeCodec.duration(out, catalog.longestLease);
        out.list(catalog.walPartitions, CoreTypeCodec::partition).varint(catalog.nextWal);
        out.list(catalog.tables.values(), CatalogCodec::table);
        out.list(catalog.regions.values(), CatalogCodec::region);
        out.list(catalog.nodes.values(), CatalogCodec::node);
        out.list(catalog.procedures.values(), ProcedureCodec::procedure);
        out.list(catalog.requests.entrySet(), CatalogCodec::request);
        out.list(catalog.pins.entrySet(), CatalogCodec::pin);
        out.list(
                catalog.dropped.entrySet(),
                (o, entry) -> CoreTypeCodec.table(o.varint(entry.getKey()), entry.getValue()));
        out.list(catalog.cancelled, CoreTypeCodec::procedure);
        out.list(catalog.snapshots.values(), CatalogCodec::snapshot);
        out.list(catalog.keptTables.entrySet(), CatalogCodec::kept);
        out.list(
                catalog.origins.entrySet(),
                (o, entry) -> {
                    CoreTypeCodec.region(o, entry.getKey());
                    origin(o, entry.getValue());
                });
        out.list(catalog.drains.values(), OrderCodec::drain);
        out.list(catalog.maintenance.values(), OrderCodec::maintenance);
        out.list(access.users(), AccessCodec::user).varint(catalog.accessVersion);
        catalog.balancePolicy.encode(out);
        objects(out, catalog);
        if (catalog.formatLevel.isAtLeast(FormatLevel.REPARTITION)) {
            out.list(catalog.retired.values(), CatalogCodec::region);
            out.list(catalog.unusedRegions.values(), CoreTypeCodec::region);
        }
    }

    private static void objects(ByteWriter out, Catalog catalog) {
        boolean isApart = ObjectChanges.areLogicalApart(catalog);
        out.list(
                ObjectChanges.changedSince(catalog, -1, !isApart),
                (o, stored) -> {
                    CatalogObjectCodec.object(o, stored.object());
                    o.varint(stored.changedAt());
                });
        out.varint(catalog.objectDroppedVersion);
        if (isApart) {
            LogicalTableCodec.write(out, catalog.logicalTables.entries().iterator());
        }
    }

    private static void objects(ByteReader in, Catalog catalog) {
        in.list(each -> Map.entry(CatalogObjectCodec.object(each), each.varint()))
                .forEach(each -> ObjectChanges.put(catalog, each.getKey(), each.getValue()));
        catalog.objectDroppedVersion = in.varint();
        catalog.otherDroppedVersion = catalog.objectDroppedVersion;
        catalog.logicalDrops.beginAfter(catalog.objectDroppedVersion);
        if (ObjectChanges.areLogicalApart(catalog)) {
            LogicalTableCodec.read(
                    in, each -> ObjectChanges.put(catalog, each.toTable(), each.changedAt()));
        }
    }

    private static FormatLevel level(ByteReader in) {
        int form = in.version(FORM_WITH_LEVEL, "catalog");
        if (form == FORM_WITHOUT_LEVEL) {
            return FormatLevel.RELEASE_2;
        }
        if (form != FORM_WITH_LEVEL) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_OLD,
                    "the catalog has format level 1; convert its cluster with 'terrane upgrade'");
        }
        var level = new FormatLevel(in.varint32());
        if (FormatLevel.RELEASE_2.isAtLeast(level)) {
            throw in.corrupt("format level " + level + " in a catalog of form " + form);
        }
        level.checkKnown("the catalog");
        return level;
    }

    static Catalog decode(ByteReader in) {
        var catalog = new Catalog();
        catalog.formatLevel = level(in);
        catalog.cluster = in.optional(each -> new ClusterId(each.uuid()));
        catalog.nextTable = CoreTypeCodec.table(in);
        catalog.version = in.varint();
        catalog.leadershipsVersion = catalog.version;
        catalog.droppedFloor = in.varint();
        catalog.longestLease = CoreTypeCodec.duration(in);
        catalog.walPartitions = in.list(CoreTypeCodec::partition);
        catalog.nextWal = in.varint32();
        for (var table : in.list(CatalogCodec::table)) {
            catalog.tables.put(table.table().id(), table);
            catalog.names.put(table.table().name(), table.table().id());
        }
        in.list(CatalogCodec::region).forEach(each -> catalog.regions.put(each.id(), each));
        in.list(CatalogCodec::node).forEach(each -> catalog.nodes.put(each.node().peer(), each));
        in.list(ProcedureCodec::procedure).forEach(each -> catalog.procedures.put(each.id(), each));
        in.list(each -> Map.entry(each.string(), CoreTypeCodec.procedure(each)))
                .forEach(each -> catalog.requests.put(each.getKey(), each.getValue()));
        in.list(each -> Map.entry(CoreTypeCodec.procedure(each), pin(each)))
                .forEach(each -> catalog.pins.put(each.getKey(), each.getValue()));
        in.list(each -> Map.entry(each.varint(), CoreTypeCodec.table(each)))
                .forEach(each -> catalog.dropped.put(each.getKey(), each.getValue()));
        catalog.cancelled.addAll(in.list(CoreTypeCodec::procedure));
        in.list(CatalogCodec::snapshot).forEach(each -> catalog.snapshots.put(each.id(), each));
        in.list(each -> Map.entry(CoreTypeCodec.table(each), kept(each)))
                .forEach(each -> catalog.keptTables.put(each.getKey(), each.getValue()));
        in.list(each -> Map.entry(CoreTypeCodec.region(each), origin(each)))
                .forEach(each -> catalog.origins.put(each.getKey(), each.getValue()));
        in.list(OrderCodec::drain).forEach(each -> catalog.drains.put(each.peer(), each));
        in.list(OrderCodec::maintenance).forEach(each -> catalog.maintenance.put(each.id(), each));
        catalog.access = new Access(in.list(AccessCodec::user));
        catalog.accessVersion = in.varint();
        catalog.balancePolicy = BalancePolicy.decode(in);
        objects(in, catalog);
        if (catalog.formatLevel.isAtLeast(FormatLevel.REPARTITION)) {
            in.list(CatalogCodec::region).forEach(each -> catalog.retired.put(each.id(), each));
            in.list(CoreTypeCodec::region)
                    .forEach(each -> catalog.unusedRegions.put(each.table(), each));
        }
        return catalog;
    }

    static void origin(ByteWriter out, RegionOrigin origin) {
        out.string(origin.folder()).varint(origin.manifestVersion());
        out.optional(origin.wal(), CoreTypeCodec::partition);
        out.optional(origin.snapshot(), CoreTypeCodec::procedure);
    }

    static RegionOrigin origin(ByteReader in) {
        return new RegionOrigin(
                in.string(),
                in.varint(),
                in.optional(CoreTypeCodec::partition),
                in.optional(CoreTypeCodec::procedure));
    }

    private static void kept(ByteWriter out, Map.Entry<TableId, KeptTable> entry) {
        CoreTypeCodec.table(out, entry.getKey());
        TableCodec.name(out, entry.getValue().name());
        CoreTypeCodec.instant(out, entry.getValue().dropped());
        CoreTypeCodec.duration(out, entry.getValue().left());
    }

    private static KeptTable kept(ByteReader in) {
        return new KeptTable(
                TableCodec.name(in), CoreTypeCodec.instant(in), CoreTypeCodec.duration(in));
    }

    static void snapshot(ByteWriter out, Snapshot snapshot) {
        CoreTypeCodec.procedure(out, snapshot.id());
        TableCodec.table(out.string(snapshot.name()), snapshot.table());
        out.bool(snapshot.isTemporary()).bool(snapshot.isReleasing());
        out.list(snapshot.pending(), CoreTypeCodec::region);
        out.list(
                snapshot.held().entrySet(),
                (o, entry) -> {
                    CoreTypeCodec.region(o, entry.getKey());
                    held(o, entry.getValue());
                });
        CoreTypeCodec.instant(out, snapshot.began());
        out.optional(snapshot.ended(), CoreTypeCodec::instant);
    }

    static Snapshot snapshot(ByteReader in) {
        var id = CoreTypeCodec.procedure(in);
        var name = in.string();
        var table = TableCodec.table(in);
        boolean isTemporary = in.bool();
        boolean isReleasing = in.bool();
        var pending = in.list(CoreTypeCodec::region);
        var held = new TreeMap<RegionId, Snapshot.Held>();
        in.list(each -> Map.entry(CoreTypeCodec.region(each), held(each)))
                .forEach(each -> held.put(each.getKey(), each.getValue()));
        return new Snapshot(
                id,
                name,
                table,
                isTemporary,
                isReleasing,
                pending,
                held,
                CoreTypeCodec.instant(in),
                in.optional(CoreTypeCodec::instant));
    }

    static void held(ByteWriter out, Snapshot.Held held) {
        out.varint(held.version()).varint(held.rowCount()).varint(held.sizeBytes());
    }

    static Snapshot.Held held(ByteReader in) {
        return new Snapshot.Held(in.varint(), in.varint(), in.varint());
    }

    private static void table(ByteWriter out, TableRecord record) {
        TableCodec.table(out, record.table());
        out.varint(record.routeVersion()).varint(record.changedAt());
    }

    private static TableRecord table(ByteReader in) {
        return new TableRecord(TableCodec.table(in), in.varint(), in.varint());
    }

    static void region(ByteWriter out, RegionRecord region) {
        CoreTypeCodec.region(out, region.id());
        CoreTypeCodec.partition(out, region.wal());
        leadership(out, region.leadership());
        CoreTypeCodec.epoch(out, region.lastEpoch());
        out.optional(region.procedure(), CoreTypeCodec::procedure);
        CoreTypeCodec.offset(out, region.flushed());
    }

    static RegionRecord region(ByteReader in) {
        return new RegionRecord(
                CoreTypeCodec.region(in),
                CoreTypeCodec.partition(in),
                leadership(in),
                CoreTypeCodec.epoch(in),
                in.optional(CoreTypeCodec::procedure),
                CoreTypeCodec.offset(in));
    }

    private static void leadership(ByteWriter out, Leadership leadership) {
        switch (leadership) {
            case Leadership.Led led -> {
                CoreTypeCodec.node(out.u8(1), led.leader());
                CoreTypeCodec.epoch(out, led.epoch());
            }
            case Leadership.HandingOver h -> {
                CoreTypeCodec.node(out.u8(2), h.source());
                CoreTypeCodec.epoch(out, h.epoch());
                CoreTypeCodec.node(out, h.target());
                CoreTypeCodec.epoch(out, h.next());
            }
            case Leadership.Reclaiming r -> {
                CoreTypeCodec.node(out.u8(3), r.claimant());
                CoreTypeCodec.epoch(out, r.epoch());
            }
        }
    }

    private static Leadership leadership(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Leadership.Led(CoreTypeCodec.node(in), CoreTypeCodec.epoch(in));
            case 2 ->
                    new Leadership.HandingOver(
                            CoreTypeCodec.node(in),
                            CoreTypeCodec.epoch(in),
                            CoreTypeCodec.node(in),
                            CoreTypeCodec.epoch(in));
            case 3 -> new Leadership.Reclaiming(CoreTypeCodec.node(in), CoreTypeCodec.epoch(in));
            default -> throw in.corrupt("unknown leadership " + tag);
        };
    }

    private static void node(ByteWriter out, NodeRecord record) {
        CoreTypeCodec.node(out, record.node());
        CoreTypeCodec.address(out, record.rpc());
        CoreTypeCodec.address(out, record.http());
        out.string(record.version());
        CoreTypeCodec.instant(out, record.started());
        out.bool(record.storageProven()).bool(record.left());
        out.list(record.superseded(), CoreTypeCodec::incarnation);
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

    private static void request(ByteWriter out, Map.Entry<String, ProcedureId> entry) {
        CoreTypeCodec.procedure(out.string(entry.getKey()), entry.getValue());
    }

    private static void pin(ByteWriter out, Map.Entry<ProcedureId, PrunePin> entry) {
        CoreTypeCodec.procedure(out, entry.getKey());
        CoreTypeCodec.region(out, entry.getValue().region());
        CoreTypeCodec.partition(out, entry.getValue().wal());
        CoreTypeCodec.offset(out, entry.getValue().offset());
    }

    private static PrunePin pin(ByteReader in) {
        return new PrunePin(
                CoreTypeCodec.region(in), CoreTypeCodec.partition(in), CoreTypeCodec.offset(in));
    }
}
