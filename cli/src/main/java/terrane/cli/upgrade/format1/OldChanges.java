package terrane.cli.upgrade.format1;

import terrane.cli.upgrade.format1.OldCatalog.Lead;
import terrane.cli.upgrade.format1.OldCatalog.Migrating;
import terrane.cli.upgrade.format1.OldCatalog.Region;
import terrane.cli.upgrade.format1.OldMigration.Step;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.NodeRecord;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Applies entries of a Raft log in format 1. The log also has the changes that the metasrv
/// refused, so this class refuses the same ones: otherwise tables would get other ids.
final class OldChanges {
    private static final int SEVERAL = 2;
    private static final int CREATE_TABLE = 8;
    private static final int SUPERSEDED_MAX = 16;

    private final OldCatalog catalog;

    private record Placement(ProcedureId procedure, Node claimant) {}

    OldChanges(OldCatalog catalog) {
        this.catalog = catalog;
    }

    /// The changes of one entry.
    static List<byte[]> split(byte[] entry) {
        if (entry.length == 0 || entry[0] != SEVERAL) {
            return List.of(entry);
        }
        var in = new ByteReader(entry, 1, entry.length - 1);
        var changes = in.list(ByteReader::bytes);
        in.end("entry");
        return changes;
    }

    static boolean isCreateTable(byte[] change) {
        return change.length > 1 && change[0] == 1 && change[1] == CREATE_TABLE;
    }

    /// @throws TerraneException.Corrupt if the bytes are not one change of format 1
    void apply(byte[] change) {
        var in = new ByteReader(change);
        in.version(1, "change");
        int tag = in.u8();
        switch (tag) {
            case 1 -> {}
            case 2 -> {
                var cluster = new ClusterId(in.uuid());
                catalog.cluster = Optional.of(catalog.cluster.orElse(cluster));
            }
            case 3 -> {
                var partitions = in.list(CoreTypeCodec::partition);
                catalog.walPartitions = partitions.isEmpty() ? catalog.walPartitions : partitions;
            }
            case 4 -> register(in);
            case 5 -> mark(CoreTypeCodec.node(in), false, true);
            case 6 -> mark(CoreTypeCodec.node(in), true, false);
            case 7 ->
                    catalog.longestLease =
                            Collections.max(
                                    List.of(catalog.longestLease, CoreTypeCodec.duration(in)));
            case CREATE_TABLE -> create(in);
            case 9 -> submitMigration(in);
            case 10 -> saveMigration(in);
            case 11 -> submitAlter(in);
            case 12 -> finishAlter(in);
            case 13 -> drop(in);
            // Deleted files, flushed offsets, pins, write gaps and wishes to cancel.
            case 14, 15, 16, 17, 18, 19 -> in.skip(in.remaining());
            default -> throw in.corrupt("unknown change " + tag);
        }
        in.end("change");
    }

    private void register(ByteReader in) {
        var node = CoreTypeCodec.node(in);
        var rpc = CoreTypeCodec.address(in);
        var http = CoreTypeCodec.address(in);
        var version = in.string();
        var started = CoreTypeCodec.instant(in);
        var replaced = in.optional(CoreTypeCodec::node);
        var known = Optional.ofNullable(catalog.nodes.get(node.peer()));
        var earlier = new ArrayList<Incarnation>();
        known.ifPresent(record -> {
            earlier.addAll(record.superseded());
            earlier.add(record.node().incarnation());
        });
        if (!earlier.contains(node.incarnation()) && known.map(NodeRecord::node).equals(replaced)) {
            var kept =
                    earlier.subList(Math.max(0, earlier.size() - SUPERSEDED_MAX), earlier.size());
            catalog.nodes.put(
                    node.peer(),
                    new NodeRecord(node, rpc, http, version, started, false, false, kept));
        }
    }

    private void mark(Node node, boolean isProven, boolean hasLeft) {
        var known = catalog.nodes.get(node.peer());
        if (known != null && known.node().equals(node)) {
            catalog.nodes.put(
                    node.peer(),
                    new NodeRecord(
                            node,
                            known.rpc(),
                            known.http(),
                            known.version(),
                            known.started(),
                            isProven || known.storageProven(),
                            hasLeft || known.left(),
                            known.superseded()));
        }
    }

    private void create(ByteReader in) {
        var table = OldTables.definition(catalog.nextTable, in);
        var placements =
                in.list(each ->
                        new Placement(CoreTypeCodec.procedure(each), CoreTypeCodec.node(each)));
        in.signed(); // when it was submitted
        boolean isAccepted =
                catalog.tables.values().stream()
                                .noneMatch(other -> other.name().equals(table.name()))
                        && placements.size() == table.partitions().regionCount()
                        && !catalog.walPartitions.isEmpty()
                        && placements.stream()
                                .allMatch(each ->
                                        catalog.isFit(each.claimant())
                                                && !catalog.procedures.contains(each.procedure()))
                        && placements.stream().map(Placement::procedure).distinct().count()
                                == placements.size();
        if (!isAccepted) {
            return;
        }
        catalog.nextTable = table.id().next();
        catalog.tables.put(table.id(), table);
        var first = Epoch.NONE.next();
        for (int number = 0; number < placements.size(); number++) {
            var wal = catalog.walPartitions.get(catalog.nextWal % catalog.walPartitions.size());
            catalog.nextWal = (catalog.nextWal + 1) % catalog.walPartitions.size();
            var claimant = placements.get(number).claimant();
            var region =
                    new Region(
                            table.id().region(number),
                            wal,
                            Lead.RECLAIMING,
                            claimant,
                            first,
                            Optional.empty());
            enter(
                    placements.get(number).procedure(),
                    1,
                    region,
                    new OldMigration(Step.RECLAIMING, List.of(claimant), first));
        }
    }

    private void submitMigration(ByteReader in) {
        var id = CoreTypeCodec.procedure(in);
        var plan = OldMigration.readPlan(in);
        var state = OldMigration.read(in);
        var request = in.optional(ByteReader::string);
        var region = catalog.regions.get(plan.region());
        boolean isRepeated =
                request.filter(catalog.requests::contains).isPresent()
                        || catalog.procedures.contains(id);
        if (isRepeated || region == null || region.procedure().isPresent()) {
            return;
        }
        var target = catalog.nodes.get(plan.target());
        boolean canBegin =
                state.step() == Step.OPENING
                        ? region.lead() == Lead.LED
                                && plan.source().equals(Optional.of(region.holder().peer()))
                                && target != null
                                && catalog.isFit(target.node())
                        : state.step() == Step.RECLAIMING && canAllocate(region, state);
        if (canBegin) {
            request.ifPresent(catalog.requests::add);
            enter(id, 1, region, state);
        }
    }

    private void saveMigration(ByteReader in) {
        var id = CoreTypeCodec.procedure(in);
        long expected = in.varint();
        var state = OldMigration.read(in);
        OldMigration.skipMeasurements(in);
        in.signed(); // when it was saved
        var known = catalog.migrations.get(id);
        if (known == null
                || known.version() != expected
                || !known.state().canPrecede(state.step())) {
            return;
        }
        var region = catalog.regions.get(known.region());
        if (region == null || !region.procedure().equals(Optional.of(id))) {
            return;
        }
        boolean isAccepted =
                switch (state.step()) {
                    case HANDING_OVER ->
                            canHandOver(region, state.nodes().getFirst(), state.nodes().getLast())
                                    && canAllocate(region, state);
                    case RECLAIMING -> canAllocate(region, state);
                    case OPENING, CATCHING_UP, COMPLETED, ROLLED_BACK -> true;
                };
        if (isAccepted) {
            enter(id, expected + 1, region, state);
        }
    }

    private boolean canHandOver(Region region, Node source, Node target) {
        var registered = catalog.nodes.get(source.peer());
        return region.lead() == Lead.LED
                && region.holder().equals(source)
                && registered != null
                && registered.node().equals(source)
                && !source.equals(target);
    }

    private boolean canAllocate(Region region, OldMigration state) {
        return state.epoch().equals(region.lastEpoch().next())
                && catalog.isFit(state.nodes().getLast());
    }

    /// Saves the state of a migration, and what it implies for its region.
    private void enter(ProcedureId id, long version, Region region, OldMigration state) {
        catalog.procedures.add(id);
        catalog.migrations.put(id, new Migrating(region.id(), version, state));
        var lead =
                switch (state.step()) {
                    case OPENING, CATCHING_UP -> region.lead();
                    case HANDING_OVER -> Lead.HANDING_OVER;
                    case RECLAIMING -> Lead.RECLAIMING;
                    case COMPLETED, ROLLED_BACK -> Lead.LED;
                };
        boolean hasEpoch = !state.nodes().isEmpty();
        catalog.regions.put(
                region.id(),
                new Region(
                        region.id(),
                        region.wal(),
                        lead,
                        hasEpoch ? state.nodes().getLast() : region.holder(),
                        hasEpoch ? state.epoch() : region.lastEpoch(),
                        state.isFinished() ? Optional.empty() : Optional.of(id)));
    }

    private void submitAlter(ByteReader in) {
        var id = CoreTypeCodec.procedure(in);
        var altering = new OldCatalog.Altering(CoreTypeCodec.table(in), OldTables.schema(in));
        in.signed(); // when it was submitted
        var table = catalog.tables.get(altering.table());
        if (table != null
                && table.schema().version() + 1 == altering.schema().version()
                && catalog.alterations.values().stream()
                        .noneMatch(other -> other.table().equals(table.id()))
                && catalog.procedures.add(id)) {
            catalog.alterations.put(id, altering);
        }
    }

    private void finishAlter(ByteReader in) {
        var altering = catalog.alterations.remove(CoreTypeCodec.procedure(in));
        in.signed(); // when it ended
        if (altering != null) {
            catalog.tables.computeIfPresent(
                    altering.table(),
                    (_, table) -> OldCatalog.withSchema(table, altering.schema()));
        }
    }

    private void drop(ByteReader in) {
        var id = CoreTypeCodec.procedure(in);
        var table = catalog.tables.get(CoreTypeCodec.table(in));
        in.signed(); // when it was submitted
        if (table != null
                && table.regions().stream()
                        .map(catalog.regions::get)
                        .noneMatch(region -> region.lead() == Lead.HANDING_OVER)
                && catalog.procedures.add(id)) {
            catalog.tables.remove(table.id());
            table.regions().forEach(catalog.regions::remove);
            catalog.alterations.values().removeIf(altering -> altering.table().equals(table.id()));
        }
    }
}
