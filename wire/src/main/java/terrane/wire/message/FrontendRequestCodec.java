package terrane.wire.message;

import terrane.core.ClusterId;
import terrane.core.access.AccessCodec;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObjectCodec;
import terrane.core.migration.MigrationPlan;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableCodec;
import terrane.core.table.TableSchema;
import terrane.core.wal.UnflushedSum;
import terrane.wire.Reply;

import java.util.stream.Stream;

/// Encodes and decodes [FrontendRequest]s and their replies: tags 80 to 119.
final class FrontendRequestCodec {
    private FrontendRequestCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                        tables(),
                        alterations(),
                        dropped(),
                        maintenance(),
                        procedures(),
                        nodes(),
                        snapshots(),
                        backups(),
                        changes(),
                        balancing(),
                        replies())
                .flatMap(types -> types);
    }

    private static Stream<MessageType<?>> balancing() {
        return Stream.of(
                MessageType.request(
                        126,
                        FrontendRequest.ListRegions.class,
                        FrontendRequest.Regions.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.ListRegions()),
                MessageType.request(
                        127,
                        FrontendRequest.PlanBalance.class,
                        FrontendRequest.PlannedMoves.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.PlanBalance()),
                MessageType.request(
                        128,
                        FrontendRequest.RunBalance.class,
                        FrontendRequest.Started.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.RunBalance()),
                MessageType.reply(
                        129,
                        FrontendRequest.Regions.class,
                        (out, m) -> out.list(m.regions(), FrontendRequestCodec::region),
                        in -> new FrontendRequest.Regions(in.list(FrontendRequestCodec::region))),
                MessageType.reply(
                        130,
                        FrontendRequest.PlannedMoves.class,
                        (out, m) ->
                                out.string(m.planId())
                                        .list(m.moves(), FrontendRequestCodec::plannedMove),
                        in ->
                                new FrontendRequest.PlannedMoves(
                                        in.string(), in.list(FrontendRequestCodec::plannedMove))),
                MessageType.reply(
                        131,
                        FrontendRequest.Started.class,
                        (out, m) -> out.list(m.procedures(), CoreTypeCodec::procedure),
                        in -> new FrontendRequest.Started(in.list(CoreTypeCodec::procedure))));
    }

    private static void plannedMove(ByteWriter out, FrontendRequest.PlannedMove m) {
        CoreTypeCodec.region(out, m.region());
        CoreTypeCodec.peer(out, m.source());
        CoreTypeCodec.peer(out, m.target());
        out.bool(m.isMove()).string(m.verdict()).string(m.reason());
    }

    private static FrontendRequest.PlannedMove plannedMove(ByteReader in) {
        return new FrontendRequest.PlannedMove(
                CoreTypeCodec.region(in),
                CoreTypeCodec.peer(in),
                CoreTypeCodec.peer(in),
                in.bool(),
                in.string(),
                in.string());
    }

    private static void creation(ByteWriter out, FrontendRequest.CreateTable m) {
        TableCodec.name(out, m.name());
        m.schema().encode(out);
        TableCodec.rule(out, m.partitions());
        TableCodec.options(out, m.options());
        out.bool(m.ifNotExists());
    }

    private static FrontendRequest.CreateTable creation(ByteReader in) {
        return new FrontendRequest.CreateTable(
                TableCodec.name(in),
                TableSchema.decode(in),
                TableCodec.rule(in),
                TableCodec.options(in),
                in.bool());
    }

    private static Stream<MessageType<?>> tables() {
        return Stream.of(
                MessageType.request(
                        81,
                        FrontendRequest.CreateTable.class,
                        FrontendRequest.TableDescription.class,
                        FrontendRequestCodec::creation,
                        in -> creation(in)),
                MessageType.request(
                        249,
                        FrontendRequest.CreateTables.class,
                        Reply.Ack.class,
                        (out, m) -> out.list(m.tables(), FrontendRequestCodec::creation),
                        in ->
                                new FrontendRequest.CreateTables(
                                        in.list(FrontendRequestCodec::creation))),
                MessageType.request(
                        82,
                        FrontendRequest.DropTable.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            TableCodec.name(out, m.name());
                            out.bool(m.ifExists()).bool(m.isFinal());
                        },
                        in ->
                                new FrontendRequest.DropTable(
                                        TableCodec.name(in), in.bool(), in.bool())),
                MessageType.request(
                        96,
                        FrontendRequest.AlterUsers.class,
                        Reply.Ack.class,
                        (out, m) -> AccessCodec.change(out, m.change()),
                        in -> new FrontendRequest.AlterUsers(AccessCodec.change(in))),
                MessageType.request(
                        84,
                        FrontendRequest.WatchCatalog.class,
                        FrontendRequest.CatalogChanges.class,
                        (out, m) -> CoreTypeCodec.duration(out.varint(m.version()), m.timeout()),
                        in ->
                                new FrontendRequest.WatchCatalog(
                                        in.varint(), CoreTypeCodec.duration(in))));
    }

    private static Stream<MessageType<?>> maintenance() {
        return Stream.of(
                MessageType.request(
                        85,
                        FrontendRequest.FlushTable.class,
                        Reply.Ack.class,
                        (out, m) -> TableCodec.name(out, m.name()),
                        in -> new FrontendRequest.FlushTable(TableCodec.name(in))),
                MessageType.request(
                        93,
                        FrontendRequest.FlushRegion.class,
                        Reply.Ack.class,
                        (out, m) -> CoreTypeCodec.region(out, m.region()),
                        in -> new FrontendRequest.FlushRegion(CoreTypeCodec.region(in))),
                MessageType.request(
                        94,
                        FrontendRequest.CompactTable.class,
                        Reply.Ack.class,
                        (out, m) -> TableCodec.name(out, m.name()),
                        in -> new FrontendRequest.CompactTable(TableCodec.name(in))),
                MessageType.request(
                        95,
                        FrontendRequest.CompactRegion.class,
                        Reply.Ack.class,
                        (out, m) -> CoreTypeCodec.region(out, m.region()),
                        in -> new FrontendRequest.CompactRegion(CoreTypeCodec.region(in))));
    }

    private static Stream<MessageType<?>> alterations() {
        return Stream.of(
                MessageType.request(
                        83,
                        FrontendRequest.AlterTable.class,
                        FrontendRequest.TableDescription.class,
                        (out, m) -> {
                            TableCodec.name(out, m.name());
                            out.list(m.alterations(), TableAlteration::encode);
                        },
                        in ->
                                new FrontendRequest.AlterTable(
                                        TableCodec.name(in), in.list(TableAlteration::decode))),
                MessageType.request(
                        98,
                        FrontendRequest.RenameTable.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            TableCodec.name(out, m.name());
                            TableCodec.name(out, m.to());
                            out.bool(m.repeated());
                        },
                        in ->
                                new FrontendRequest.RenameTable(
                                        TableCodec.name(in), TableCodec.name(in), in.bool())));
    }

    private static Stream<MessageType<?>> dropped() {
        return Stream.of(
                MessageType.request(
                        97,
                        FrontendRequest.CloneTable.class,
                        FrontendRequest.TableDescription.class,
                        (out, m) -> {
                            CoreTypeCodec.procedure(out, m.id());
                            TableCodec.name(out, m.name());
                            TableCodec.name(out, m.source());
                            out.optional(m.snapshot(), ByteWriter::string).bool(m.ifNotExists());
                        },
                        in ->
                                new FrontendRequest.CloneTable(
                                        CoreTypeCodec.procedure(in),
                                        TableCodec.name(in),
                                        TableCodec.name(in),
                                        in.optional(ByteReader::string),
                                        in.bool())),
                MessageType.request(
                        113,
                        FrontendRequest.UndropTable.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            TableCodec.name(out, m.name());
                            TableCodec.name(out, m.to());
                            out.bool(m.repeated());
                        },
                        in ->
                                new FrontendRequest.UndropTable(
                                        TableCodec.name(in), TableCodec.name(in), in.bool())));
    }

    private static Stream<MessageType<?>> procedures() {
        return Stream.of(
                MessageType.request(
                        86,
                        FrontendRequest.MigrateRegion.class,
                        FrontendRequest.Submitted.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.peer(out, m.source());
                            CoreTypeCodec.peer(out, m.target());
                            limits(out, m.limits());
                            out.optional(m.requestId(), ByteWriter::string);
                        },
                        in ->
                                new FrontendRequest.MigrateRegion(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.peer(in),
                                        CoreTypeCodec.peer(in),
                                        limits(in),
                                        in.optional(ByteReader::string))),
                MessageType.request(
                        87,
                        FrontendRequest.CancelProcedure.class,
                        Reply.Ack.class,
                        (out, m) -> CoreTypeCodec.procedure(out, m.procedure()),
                        in -> new FrontendRequest.CancelProcedure(CoreTypeCodec.procedure(in))),
                MessageType.request(
                        88,
                        FrontendRequest.ListProcedures.class,
                        FrontendRequest.Procedures.class,
                        (out, m) -> out.optional(m.procedure(), CoreTypeCodec::procedure),
                        in ->
                                new FrontendRequest.ListProcedures(
                                        in.optional(CoreTypeCodec::procedure))),
                MessageType.request(
                        90,
                        FrontendRequest.ReportWriteGap.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.duration(out, m.gap());
                            out.varint(m.writes());
                        },
                        in ->
                                new FrontendRequest.ReportWriteGap(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.duration(in),
                                        in.varint())));
    }

    private static Stream<MessageType<?>> nodes() {
        return Stream.of(
                MessageType.request(
                        80,
                        FrontendRequest.Heartbeat.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            CoreTypeCodec.incarnation(out, m.incarnation());
                            CoreTypeCodec.address(out, m.http());
                            out.string(m.version());
                        },
                        in ->
                                new FrontendRequest.Heartbeat(
                                        CoreTypeCodec.incarnation(in),
                                        CoreTypeCodec.address(in),
                                        in.string())),
                MessageType.request(
                        89,
                        FrontendRequest.ListNodes.class,
                        FrontendRequest.Nodes.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.ListNodes()),
                MessageType.request(
                        91,
                        FrontendRequest.ListFollowers.class,
                        FrontendRequest.Followers.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.ListFollowers()),
                MessageType.request(
                        92,
                        FrontendRequest.ListUnreadableRecords.class,
                        FrontendRequest.UnreadableRecords.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.ListUnreadableRecords()));
    }

    private static Stream<MessageType<?>> snapshots() {
        return Stream.of(
                MessageType.request(
                        109,
                        FrontendRequest.CreateSnapshot.class,
                        FrontendRequest.Snapshots.class,
                        (out, m) -> {
                            CoreTypeCodec.procedure(out, m.id());
                            TableCodec.name(out.string(m.name()), m.table());
                            out.bool(m.isTemporary());
                        },
                        in ->
                                new FrontendRequest.CreateSnapshot(
                                        CoreTypeCodec.procedure(in),
                                        in.string(),
                                        TableCodec.name(in),
                                        in.bool())),
                MessageType.request(
                        110,
                        FrontendRequest.DropSnapshot.class,
                        Reply.Ack.class,
                        (out, m) -> out.string(m.name()).bool(m.ifExists()),
                        in -> new FrontendRequest.DropSnapshot(in.string(), in.bool())),
                MessageType.request(
                        111,
                        FrontendRequest.ListSnapshots.class,
                        FrontendRequest.Snapshots.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.ListSnapshots()),
                MessageType.reply(
                        112,
                        FrontendRequest.Snapshots.class,
                        (out, m) -> out.list(m.snapshots(), FrontendRequestCodec::snapshot),
                        in ->
                                new FrontendRequest.Snapshots(
                                        in.list(FrontendRequestCodec::snapshot))));
    }

    private static Stream<MessageType<?>> backups() {
        return Stream.of(
                MessageType.request(
                        115,
                        FrontendRequest.GetSnapshot.class,
                        FrontendRequest.SnapshotContent.class,
                        (out, m) -> out.string(m.name()),
                        in -> new FrontendRequest.GetSnapshot(in.string())),
                MessageType.request(
                        116,
                        FrontendRequest.RestoreTable.class,
                        FrontendRequest.TableDescription.class,
                        (out, m) -> {
                            TableCodec.name(out, m.name());
                            TableCodec.table(out, m.table());
                            out.string(m.folder()).bool(m.ifNotExists());
                        },
                        in ->
                                new FrontendRequest.RestoreTable(
                                        TableCodec.name(in),
                                        TableCodec.table(in),
                                        in.string(),
                                        in.bool())),
                MessageType.reply(
                        117,
                        FrontendRequest.SnapshotContent.class,
                        (out, m) -> out.bytes(m.snapshot()),
                        in -> new FrontendRequest.SnapshotContent(in.bytes())),
                MessageType.request(
                        150,
                        FrontendRequest.GetCluster.class,
                        FrontendRequest.ClusterIdentity.class,
                        (out, m) -> {},
                        in -> new FrontendRequest.GetCluster()),
                MessageType.reply(
                        151,
                        FrontendRequest.ClusterIdentity.class,
                        (out, m) -> out.uuid(m.cluster().value()).i32(m.formatLevel()),
                        in ->
                                new FrontendRequest.ClusterIdentity(
                                        new ClusterId(in.uuid()), in.i32())));
    }

    private static void snapshot(ByteWriter out, FrontendRequest.SnapshotReport m) {
        TableCodec.name(out.string(m.name()), m.table());
        out.string(m.status()).varint(m.regions()).varint(m.confirmed());
        CoreTypeCodec.instant(out.varint(m.rowCount()).varint(m.sizeBytes()), m.began());
        out.optional(m.ended(), CoreTypeCodec::instant);
    }

    private static FrontendRequest.SnapshotReport snapshot(ByteReader in) {
        return new FrontendRequest.SnapshotReport(
                in.string(),
                TableCodec.name(in),
                in.string(),
                in.varint32(),
                in.varint32(),
                in.varint(),
                in.varint(),
                CoreTypeCodec.instant(in),
                in.optional(CoreTypeCodec::instant));
    }

    static void changes(ByteWriter out, FrontendRequest.CatalogChanges m) {
        out.varint(m.version())
                .bool(m.complete())
                .list(m.changed(), FrontendRequestCodec::description)
                .list(m.dropped(), CoreTypeCodec::table)
                .list(m.unreadableRecords(), FrontendRequestCodec::unreadableRecord)
                .optional(m.users(), (o, users) -> o.list(users, AccessCodec::user))
                .bool(m.objects().isComplete())
                .list(m.objects().changed(), CatalogObjectCodec::object);
    }

    static FrontendRequest.CatalogChanges changes(ByteReader in) {
        return new FrontendRequest.CatalogChanges(
                in.varint(),
                in.bool(),
                in.list(FrontendRequestCodec::description),
                in.list(CoreTypeCodec::table),
                in.list(FrontendRequestCodec::unreadableRecord),
                in.optional(each -> each.list(AccessCodec::user)),
                new CatalogObject.Delta(in.bool(), in.list(CatalogObjectCodec::object)));
    }

    private static Stream<MessageType<?>> changes() {
        return Stream.of(
                MessageType.reply(
                        118,
                        FrontendRequest.CatalogChanges.class,
                        FrontendRequestCodec::changes,
                        FrontendRequestCodec::changes),
                MessageType.request(
                        132,
                        FrontendRequest.ReplaceObjects.class,
                        FrontendRequest.ObjectReplaced.class,
                        (out, m) -> out.list(m.replacements(), CatalogObjectCodec::replacement),
                        in ->
                                new FrontendRequest.ReplaceObjects(
                                        in.list(CatalogObjectCodec::replacement))),
                MessageType.reply(
                        133,
                        FrontendRequest.ObjectReplaced.class,
                        (out, m) -> out.bool(m.isDone()),
                        in -> new FrontendRequest.ObjectReplaced(in.bool())));
    }

    private static Stream<MessageType<?>> replies() {
        return Stream.of(
                MessageType.reply(
                        100,
                        FrontendRequest.TableDescription.class,
                        FrontendRequestCodec::description,
                        in -> description(in)),
                MessageType.reply(
                        102,
                        FrontendRequest.Submitted.class,
                        (out, m) -> out.optional(m.procedure(), CoreTypeCodec::procedure),
                        in -> new FrontendRequest.Submitted(in.optional(CoreTypeCodec::procedure))),
                MessageType.reply(
                        108,
                        FrontendRequest.Procedures.class,
                        (out, m) -> out.list(m.procedures(), FrontendRequestCodec::procedure),
                        in ->
                                new FrontendRequest.Procedures(
                                        in.list(FrontendRequestCodec::procedure))),
                MessageType.reply(
                        114,
                        FrontendRequest.Nodes.class,
                        FrontendRequestCodec::nodes,
                        in -> nodes(in)),
                MessageType.reply(
                        105,
                        FrontendRequest.Followers.class,
                        (out, m) -> out.list(m.followers(), FrontendRequestCodec::follower),
                        in ->
                                new FrontendRequest.Followers(
                                        in.list(FrontendRequestCodec::follower))),
                MessageType.reply(
                        106,
                        FrontendRequest.UnreadableRecords.class,
                        (out, m) -> out.list(m.records(), FrontendRequestCodec::unreadableRecord),
                        in ->
                                new FrontendRequest.UnreadableRecords(
                                        in.list(FrontendRequestCodec::unreadableRecord))));
    }

    private static void region(ByteWriter out, FrontendRequest.RegionReport m) {
        DatanodeRequestCodec.work(out, m.work());
        out.varint(m.fileBytes());
    }

    private static FrontendRequest.RegionReport region(ByteReader in) {
        return new FrontendRequest.RegionReport(DatanodeRequestCodec.work(in), in.varint());
    }

    private static void follower(ByteWriter out, FrontendRequest.Follower m) {
        CoreTypeCodec.region(out, m.region());
        CoreTypeCodec.peer(out, m.peer());
        out.bool(m.caughtUp());
    }

    private static FrontendRequest.Follower follower(ByteReader in) {
        return new FrontendRequest.Follower(
                CoreTypeCodec.region(in), CoreTypeCodec.peer(in), in.bool());
    }

    private static void description(ByteWriter out, FrontendRequest.TableDescription m) {
        TableCodec.table(out, m.table());
        TableCodec.route(out, m.route());
    }

    private static FrontendRequest.TableDescription description(ByteReader in) {
        return new FrontendRequest.TableDescription(TableCodec.table(in), TableCodec.route(in));
    }

    private static void limits(ByteWriter out, MigrationPlan.Limits limits) {
        CoreTypeCodec.duration(out, limits.replayTimeout());
        out.optional(limits.maxPause(), CoreTypeCodec::duration).bool(limits.dryRun());
    }

    private static MigrationPlan.Limits limits(ByteReader in) {
        return new MigrationPlan.Limits(
                CoreTypeCodec.duration(in), in.optional(CoreTypeCodec::duration), in.bool());
    }

    private static void procedure(ByteWriter out, ProcedureReport m) {
        CoreTypeCodec.procedure(out, m.id());
        out.string(m.kind()).string(m.status()).optional(m.error(), ByteWriter::string);
        out.optional(m.region(), CoreTypeCodec::region);
        out.optional(m.source(), CoreTypeCodec::peer).optional(m.target(), CoreTypeCodec::peer);
        out.string(m.stage()).list(m.stages(), FrontendRequestCodec::stage);
        out.optional(m.lagRecords(), ByteWriter::signed);
        out.optional(m.predictedGap(), CoreTypeCodec::duration);
        out.optional(m.writeGap(), CoreTypeCodec::duration);
        out.optional(m.certificate(), FrontendRequestCodec::certificate);
    }

    private static ProcedureReport procedure(ByteReader in) {
        return new ProcedureReport(
                CoreTypeCodec.procedure(in),
                in.string(),
                in.string(),
                in.optional(ByteReader::string),
                in.optional(CoreTypeCodec::region),
                in.optional(CoreTypeCodec::peer),
                in.optional(CoreTypeCodec::peer),
                in.string(),
                in.list(FrontendRequestCodec::stage),
                in.optional(ByteReader::signed),
                in.optional(CoreTypeCodec::duration),
                in.optional(CoreTypeCodec::duration),
                in.optional(FrontendRequestCodec::certificate));
    }

    private static void stage(ByteWriter out, ProcedureReport.Stage m) {
        CoreTypeCodec.instant(out.string(m.name()), m.began());
        out.optional(m.ended(), CoreTypeCodec::instant);
    }

    private static ProcedureReport.Stage stage(ByteReader in) {
        return new ProcedureReport.Stage(
                in.string(), CoreTypeCodec.instant(in), in.optional(CoreTypeCodec::instant));
    }

    private static void certificate(ByteWriter out, ProcedureReport.Certificate m) {
        out.optional(m.sourceEpoch(), CoreTypeCodec::epoch);
        CoreTypeCodec.epoch(out, m.targetEpoch());
        CoreTypeCodec.offset(out, m.fence());
        out.varint(m.manifestVersion()).string(m.manifestDigest());
        out.optional(m.source(), (o, sum) -> sum.encode(o));
        m.target().encode(out);
        out.optional(m.agreed(), ByteWriter::bool).varint(m.skipped());
    }

    private static ProcedureReport.Certificate certificate(ByteReader in) {
        return new ProcedureReport.Certificate(
                in.optional(CoreTypeCodec::epoch),
                CoreTypeCodec.epoch(in),
                CoreTypeCodec.offset(in),
                in.varint(),
                in.string(),
                in.optional(UnflushedSum::decode),
                UnflushedSum.decode(in),
                in.optional(ByteReader::bool),
                in.varint());
    }

    private static void unreadableRecord(ByteWriter out, UnreadableRecordReport m) {
        CoreTypeCodec.region(out, m.region());
        CoreTypeCodec.partition(out, m.wal());
        CoreTypeCodec.offset(out, m.offset());
        CoreTypeCodec.peer(out.bool(m.canSkip()), m.peer());
        out.bool(m.isBlocking()).string(m.reason());
    }

    private static UnreadableRecordReport unreadableRecord(ByteReader in) {
        return new UnreadableRecordReport(
                CoreTypeCodec.region(in),
                CoreTypeCodec.partition(in),
                CoreTypeCodec.offset(in),
                in.bool(),
                CoreTypeCodec.peer(in),
                in.bool(),
                in.string());
    }

    private static void nodes(ByteWriter out, FrontendRequest.Nodes m) {
        out.list(m.nodes(), FrontendRequestCodec::node);
        out.list(m.maintenance(), FrontendRequestCodec::maintenance);
    }

    private static FrontendRequest.Nodes nodes(ByteReader in) {
        return new FrontendRequest.Nodes(
                in.list(FrontendRequestCodec::node), in.list(FrontendRequestCodec::maintenance));
    }

    private static void node(ByteWriter out, NodeReport m) {
        out.string(m.kind()).optional(m.node(), CoreTypeCodec::node).varint(m.id());
        CoreTypeCodec.address(out, m.address());
        CoreTypeCodec.address(out, m.http());
        out.bool(m.alive()).bool(m.leader());
        out.optional(m.version(), ByteWriter::string);
        out.optional(m.started(), CoreTypeCodec::instant);
        out.optional(m.lastSeen(), CoreTypeCodec::instant);
        out.varint(m.regions()).optional(m.drain(), ByteWriter::string);
    }

    private static NodeReport node(ByteReader in) {
        return new NodeReport(
                in.string(),
                in.optional(CoreTypeCodec::node),
                in.varint(),
                CoreTypeCodec.address(in),
                CoreTypeCodec.address(in),
                in.bool(),
                in.bool(),
                in.optional(ByteReader::string),
                in.optional(CoreTypeCodec::instant),
                in.optional(CoreTypeCodec::instant),
                in.varint32(),
                in.optional(ByteReader::string));
    }

    private static void maintenance(ByteWriter out, FrontendRequest.MaintenanceReport m) {
        out.string(m.id()).string(m.owner()).string(m.reason()).bool(m.failover());
        CoreTypeCodec.instant(out, m.began());
        CoreTypeCodec.duration(out, m.left());
    }

    private static FrontendRequest.MaintenanceReport maintenance(ByteReader in) {
        return new FrontendRequest.MaintenanceReport(
                in.string(),
                in.string(),
                in.string(),
                in.bool(),
                CoreTypeCodec.instant(in),
                CoreTypeCodec.duration(in));
    }
}
