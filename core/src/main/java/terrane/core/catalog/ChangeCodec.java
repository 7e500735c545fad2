package terrane.core.catalog;

import terrane.core.ClusterId;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.TableId;
import terrane.core.access.AccessCodec;
import terrane.core.balance.BalancePolicy;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.migration.MigrationCodec;
import terrane.core.repartition.RepartitionCodec;
import terrane.core.table.TableCodec;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.time.Instant;
import java.util.List;

/// Encodes a change for the metasrv's Raft log. Tags are never changed or reused. Neither is form
/// 2, with which an entry with several changes begins ([EntryCodec]).
public final class ChangeCodec {
    private static final int FORM = 1;

    private ChangeCodec() {}

    public static byte[] encode(Change change) {
        var out = new ByteWriter().u8(FORM);
        write(out, change);
        return out.toBytes();
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are not one change
    public static Change decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        in.version(FORM, "change");
        var change = read(in);
        in.end("change");
        return change;
    }

    private static void write(ByteWriter out, Change change) {
        switch (change) {
            case Change.Noop _ -> out.u8(1);
            case Change.Initialize c -> out.u8(2).uuid(c.cluster().value());
            case Change.ConfigureWal c -> out.u8(3).list(c.partitions(), CoreTypeCodec::partition);
            case Change.RegisterNode c -> register(out.u8(4), c);
            case Change.NodeLeft c -> CoreTypeCodec.node(out.u8(5), c.node());
            case Change.StorageProven c -> CoreTypeCodec.node(out.u8(6), c.node());
            case Change.RaiseLongestLease c -> CoreTypeCodec.duration(out.u8(7), c.lease());
            case Change.RaiseFormatLevel c -> out.u8(47).varint(c.level().number());
            case Change.ReplaceWal c -> replaceWal(out.u8(48), c);
            case Change.SubmitRepartition c -> RepartitionCodec.plan(out.u8(49), c.plan());
            case Change.SaveRepartition c -> saveRepartition(out, c);
            case Change.ForgetRetired c -> CoreTypeCodec.region(out.u8(51), c.region());
            case Change.CreateTable c -> create(out.u8(8), c);
            case Change.SubmitMigration c -> submit(out.u8(9), c);
            case Change.SaveMigration c -> save(out.u8(10), c);
            case Change.SubmitAlter c -> submitAlter(out.u8(11), c);
            case Change.AlterDone c -> ended(out.u8(12), c.procedure(), c.at());
            case Change.DropTable c -> dropTable(out.u8(13), c);
            case Change.KeepDropped c -> keepDropped(out.u8(25), c);
            case Change.Undrop c -> named(out.u8(26), c.table(), c.name());
            case Change.AgeKeptTables c -> CoreTypeCodec.duration(out.u8(27), c.elapsed());
            case Change.RenameTable c -> named(out.u8(20), c.table(), c.name());
            case Change.TableGone c -> ended(out.u8(14), c.procedure(), c.at());
            case Change.CommitFlushed c -> out.u8(15).list(c.regions(), ChangeCodec::flushed);
            case Change.Pin c -> CoreTypeCodec.procedure(out.u8(16), c.procedure());
            case Change.Unpin c -> CoreTypeCodec.procedure(out.u8(17), c.procedure());
            case Change.Cancel c -> CoreTypeCodec.procedure(out.u8(19), c.procedure());
            case Change.AlterUsers c -> AccessCodec.change(out.u8(30), c.change());
            case Change.RecordWriteGap c -> {
                CoreTypeCodec.region(out.u8(18), c.region());
                CoreTypeCodec.epoch(out, c.epoch());
                CoreTypeCodec.duration(out, c.gap());
            }
            case Change.CreateSnapshot c -> createSnapshot(out.u8(21), c);
            case Change.HoldRegion c -> holdRegion(out.u8(22), c);
            case Change.DropSnapshot c -> CoreTypeCodec.procedure(out.u8(23), c.snapshot());
            case Change.ReleaseRegion c -> {
                CoreTypeCodec.procedure(out.u8(24), c.snapshot());
                CoreTypeCodec.region(out, c.region());
            }
            case Change.BeginDrain c -> OrderCodec.begin(out.u8(41), c);
            case Change.EndDrain c -> {
                CoreTypeCodec.peer(out.u8(42), c.peer());
                out.bool(c.canReturn());
            }
            case Change.RemoveNode c -> CoreTypeCodec.node(out.u8(43), c.node());
            case Change.BeginMaintenance c -> OrderCodec.maintenance(out.u8(44), c.maintenance());
            case Change.EndMaintenance c -> out.u8(45).string(c.id());
            case Change.CountDown c -> OrderCodec.countDown(out.u8(46), c);
            case Change.SetBalancePolicy c -> balancePolicy(out.u8(31), c);
            case Change.ReplaceObjects(var c) ->
                    out.u8(32).list(c, CatalogObjectCodec::replacement);
        }
    }

    private static void balancePolicy(ByteWriter out, Change.SetBalancePolicy c) {
        c.expected().encode(out);
        c.policy().encode(out);
    }

    private static void ended(ByteWriter out, ProcedureId procedure, Instant at) {
        CoreTypeCodec.procedure(out, procedure);
        CoreTypeCodec.instant(out, at);
    }

    private static void dropTable(ByteWriter out, Change.DropTable c) {
        CoreTypeCodec.procedure(out, c.procedure());
        CoreTypeCodec.table(out, c.table());
        CoreTypeCodec.instant(out, c.submitted());
    }

    private static Change read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Change.Noop();
            case 2 -> new Change.Initialize(new ClusterId(in.uuid()));
            case 3 -> new Change.ConfigureWal(in.list(CoreTypeCodec::partition));
            case 4 -> register(in);
            case 5 -> new Change.NodeLeft(CoreTypeCodec.node(in));
            case 6 -> new Change.StorageProven(CoreTypeCodec.node(in));
            case 7 -> new Change.RaiseLongestLease(CoreTypeCodec.duration(in));
            case 8 -> create(in);
            case 9 -> submit(in);
            case 10 -> save(in);
            case 11 -> submitAlter(in);
            case 12 -> new Change.AlterDone(CoreTypeCodec.procedure(in), CoreTypeCodec.instant(in));
            case 13 ->
                    new Change.DropTable(
                            CoreTypeCodec.procedure(in),
                            CoreTypeCodec.table(in),
                            CoreTypeCodec.instant(in));
            case 14 -> new Change.TableGone(CoreTypeCodec.procedure(in), CoreTypeCodec.instant(in));
            case 15 -> new Change.CommitFlushed(in.list(ChangeCodec::flushed));
            case 16 -> new Change.Pin(CoreTypeCodec.procedure(in));
            case 17 -> new Change.Unpin(CoreTypeCodec.procedure(in));
            case 18 ->
                    new Change.RecordWriteGap(
                            CoreTypeCodec.region(in),
                            CoreTypeCodec.epoch(in),
                            CoreTypeCodec.duration(in));
            case 19 -> new Change.Cancel(CoreTypeCodec.procedure(in));
            case 20 -> new Change.RenameTable(CoreTypeCodec.table(in), TableCodec.name(in));
            case 21 -> createSnapshot(in);
            case 22 -> holdRegion(in);
            case 23 -> new Change.DropSnapshot(CoreTypeCodec.procedure(in));
            case 24 ->
                    new Change.ReleaseRegion(CoreTypeCodec.procedure(in), CoreTypeCodec.region(in));
            case 25 -> keepDropped(in);
            case 26 -> new Change.Undrop(CoreTypeCodec.table(in), TableCodec.name(in));
            case 27 -> new Change.AgeKeptTables(CoreTypeCodec.duration(in));
            case 41 -> OrderCodec.begin(in);
            case 42 -> new Change.EndDrain(CoreTypeCodec.peer(in), in.bool());
            case 43 -> new Change.RemoveNode(CoreTypeCodec.node(in));
            case 44 -> new Change.BeginMaintenance(OrderCodec.maintenance(in));
            case 45 -> new Change.EndMaintenance(in.string());
            case 46 -> OrderCodec.countDown(in);
            case 30 -> new Change.AlterUsers(AccessCodec.change(in));
            case 31 ->
                    new Change.SetBalancePolicy(BalancePolicy.decode(in), BalancePolicy.decode(in));
            case 32 -> new Change.ReplaceObjects(in.list(CatalogObjectCodec::replacement));
            case 47 -> new Change.RaiseFormatLevel(new FormatLevel(in.varint32()));
            case 48 -> replaceWal(in);
            case 49 -> new Change.SubmitRepartition(RepartitionCodec.plan(in));
            case 50 -> saveRepartition(in, false);
            case 51 -> new Change.ForgetRetired(CoreTypeCodec.region(in));
            case 52 -> saveRepartition(in, true);
            default -> throw in.corrupt("unknown change " + tag);
        };
    }

    private static void createSnapshot(ByteWriter out, Change.CreateSnapshot c) {
        CoreTypeCodec.procedure(out, c.id());
        CoreTypeCodec.table(out.string(c.name()), c.table());
        CoreTypeCodec.instant(out.bool(c.isTemporary()), c.submitted());
    }

    private static Change createSnapshot(ByteReader in) {
        return new Change.CreateSnapshot(
                CoreTypeCodec.procedure(in),
                in.string(),
                CoreTypeCodec.table(in),
                in.bool(),
                CoreTypeCodec.instant(in));
    }

    private static void holdRegion(ByteWriter out, Change.HoldRegion c) {
        CoreTypeCodec.procedure(out, c.snapshot());
        CoreTypeCodec.region(out, c.region());
        CatalogCodec.held(out, c.held());
        CoreTypeCodec.instant(out, c.at());
    }

    private static Change holdRegion(ByteReader in) {
        return new Change.HoldRegion(
                CoreTypeCodec.procedure(in),
                CoreTypeCodec.region(in),
                CatalogCodec.held(in),
                CoreTypeCodec.instant(in));
    }

    private static void keepDropped(ByteWriter out, Change.KeepDropped c) {
        CoreTypeCodec.table(out, c.table());
        CoreTypeCodec.duration(out, c.keep());
        CoreTypeCodec.instant(out, c.dropped());
    }

    private static Change keepDropped(ByteReader in) {
        return new Change.KeepDropped(
                CoreTypeCodec.table(in), CoreTypeCodec.duration(in), CoreTypeCodec.instant(in));
    }

    private static void register(ByteWriter out, Change.RegisterNode c) {
        CoreTypeCodec.node(out, c.node());
        CoreTypeCodec.address(out, c.rpc());
        CoreTypeCodec.address(out, c.http());
        CoreTypeCodec.instant(out.string(c.version()), c.started());
        out.optional(c.replaced(), CoreTypeCodec::node);
    }

    private static Change register(ByteReader in) {
        return new Change.RegisterNode(
                CoreTypeCodec.node(in),
                CoreTypeCodec.address(in),
                CoreTypeCodec.address(in),
                in.string(),
                CoreTypeCodec.instant(in),
                in.optional(CoreTypeCodec::node));
    }

    private static void replaceWal(ByteWriter out, Change.ReplaceWal change) {
        CoreTypeCodec.partition(out, change.successor());
        CoreTypeCodec.instant(out.list(change.regions(), CoreTypeCodec::region), change.at());
    }

    private static Change replaceWal(ByteReader in) {
        return new Change.ReplaceWal(
                CoreTypeCodec.partition(in),
                in.list(CoreTypeCodec::region),
                CoreTypeCodec.instant(in));
    }

    private static void create(ByteWriter out, Change.CreateTable c) {
        TableCodec.name(out, c.name());
        c.schema().encode(out);
        TableCodec.rule(out, c.partitions());
        TableCodec.options(out, c.options());
        out.list(
                c.placements(),
                (o, placement) -> {
                    CoreTypeCodec.procedure(o, placement.procedure());
                    CoreTypeCodec.node(o, placement.claimant());
                    o.optional(placement.origin(), CatalogCodec::origin);
                });
        CoreTypeCodec.instant(out, c.submitted());
    }

    private static Change create(ByteReader in) {
        return new Change.CreateTable(
                TableCodec.name(in),
                TableSchema.decode(in),
                TableCodec.rule(in),
                TableCodec.options(in),
                in.list(each ->
                        new Change.Placement(
                                CoreTypeCodec.procedure(each),
                                CoreTypeCodec.node(each),
                                each.optional(CatalogCodec::origin))),
                CoreTypeCodec.instant(in));
    }

    private static void submit(ByteWriter out, Change.SubmitMigration c) {
        CoreTypeCodec.procedure(out, c.procedure());
        MigrationCodec.plan(out, c.plan());
        MigrationCodec.state(out, c.state());
        out.optional(c.requestId(), ByteWriter::string);
    }

    private static Change submit(ByteReader in) {
        return new Change.SubmitMigration(
                CoreTypeCodec.procedure(in),
                MigrationCodec.plan(in),
                MigrationCodec.state(in),
                in.optional(ByteReader::string));
    }

    private static void save(ByteWriter out, Change.SaveMigration c) {
        CoreTypeCodec.procedure(out, c.procedure());
        MigrationCodec.state(out.varint(c.expected()), c.state());
        ProcedureCodec.measured(out, c.measured());
        CoreTypeCodec.instant(out, c.at());
    }

    private static Change save(ByteReader in) {
        return new Change.SaveMigration(
                CoreTypeCodec.procedure(in),
                in.varint(),
                MigrationCodec.state(in),
                ProcedureCodec.measured(in),
                CoreTypeCodec.instant(in));
    }

    private static void submitAlter(ByteWriter out, Change.SubmitAlter c) {
        CoreTypeCodec.procedure(out, c.procedure());
        CoreTypeCodec.table(out, c.table());
        c.schema().encode(out);
        CoreTypeCodec.instant(out, c.submitted());
    }

    private static void flushed(ByteWriter out, Change.FlushedTo flushed) {
        CoreTypeCodec.region(out, flushed.region());
        CoreTypeCodec.offset(out, flushed.offset());
    }

    private static Change.FlushedTo flushed(ByteReader in) {
        return new Change.FlushedTo(CoreTypeCodec.region(in), CoreTypeCodec.offset(in));
    }

    private static void saveRepartition(ByteWriter out, Change.SaveRepartition change) {
        boolean hasWals = !change.wals().isEmpty();
        CoreTypeCodec.procedure(out.u8(hasWals ? 52 : 50), change.procedure());
        RepartitionCodec.state(out, change.state());
        out.list(change.openings(), CoreTypeCodec::procedure);
        if (hasWals) {
            out.list(change.wals(), CoreTypeCodec::partition);
        }
        RepartitionCodec.metrics(out.string(change.ending()), change.measured());
        CoreTypeCodec.instant(out, change.at());
    }

    private static Change saveRepartition(ByteReader in, boolean hasWals) {
        return new Change.SaveRepartition(
                CoreTypeCodec.procedure(in),
                RepartitionCodec.state(in),
                in.list(CoreTypeCodec::procedure),
                hasWals ? in.list(CoreTypeCodec::partition) : List.of(),
                in.string(),
                RepartitionCodec.metrics(in),
                CoreTypeCodec.instant(in));
    }

    private static void named(ByteWriter out, TableId table, TableName name) {
        CoreTypeCodec.table(out, table);
        TableCodec.name(out, name);
    }

    private static Change submitAlter(ByteReader in) {
        return new Change.SubmitAlter(
                CoreTypeCodec.procedure(in),
                CoreTypeCodec.table(in),
                TableSchema.decode(in),
                CoreTypeCodec.instant(in));
    }
}
