package terrane.core.catalog;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.migration.MigrationCodec;
import terrane.core.migration.MigrationMetrics;
import terrane.core.repartition.RepartitionCodec;
import terrane.core.table.TableCodec;
import terrane.core.table.TableSchema;

import java.util.List;

/// Encodes procedures for snapshots of the catalog. Tags are never changed or reused.
final class ProcedureCodec {
    private ProcedureCodec() {}

    static void procedure(ByteWriter out, Procedure procedure) {
        switch (procedure) {
            case Procedure.Migrating p -> {
                head(out.u8(1), p);
                MigrationCodec.plan(out, p.plan());
                MigrationCodec.state(out, p.state());
                out.optional(p.given(), CoreTypeCodec::epoch);
                measured(out, p.measured());
            }
            case Procedure.Altering p -> {
                head(out.u8(2), p);
                CoreTypeCodec.table(out, p.table());
                p.schema().encode(out);
                state(out, p.state());
            }
            case Procedure.Dropping p -> {
                head(out.u8(3), p);
                TableCodec.table(out, p.table());
                out.list(p.regions(), CatalogCodec::region);
                state(out, p.state());
            }
            case Procedure.Repartitioning p -> {
                head(out.u8(4), p);
                RepartitionCodec.plan(out, p.plan());
                RepartitionCodec.state(out, p.state());
                RepartitionCodec.metrics(out.string(p.ending()), p.measured());
            }
        }
    }

    private static void head(ByteWriter out, Procedure procedure) {
        CoreTypeCodec.procedure(out, procedure.id());
        out.varint(procedure.version()).list(procedure.stages(), ProcedureCodec::stage);
    }

    static Procedure procedure(ByteReader in) {
        int tag = in.u8();
        var id = CoreTypeCodec.procedure(in);
        long version = in.varint();
        var stages = in.list(ProcedureCodec::stage);
        if (stages.isEmpty()) {
            throw in.corrupt("procedure without a stage");
        }
        return switch (tag) {
            case 1 -> migrating(in, id, version, stages);
            case 2 ->
                    new Procedure.Altering(
                            id,
                            version,
                            CoreTypeCodec.table(in),
                            TableSchema.decode(in),
                            state(in),
                            stages);
            case 3 ->
                    new Procedure.Dropping(
                            id,
                            version,
                            TableCodec.table(in),
                            in.list(CatalogCodec::region),
                            state(in),
                            stages);
            case 4 ->
                    new Procedure.Repartitioning(
                            id,
                            version,
                            RepartitionCodec.plan(in),
                            RepartitionCodec.state(in),
                            in.string(),
                            stages,
                            RepartitionCodec.metrics(in));
            default -> throw in.corrupt("unknown procedure " + tag);
        };
    }

    private static Procedure migrating(
            ByteReader in, terrane.core.ProcedureId id, long version, List<Stage> stages) {
        var plan = MigrationCodec.plan(in);
        var state = MigrationCodec.state(in);
        return new Procedure.Migrating(
                id, version, plan, state, stages, in.optional(CoreTypeCodec::epoch), measured(in));
    }

    private static void stage(ByteWriter out, Stage stage) {
        CoreTypeCodec.instant(out.string(stage.name()), stage.began());
        out.optional(stage.ended(), CoreTypeCodec::instant);
    }

    private static Stage stage(ByteReader in) {
        return new Stage(
                in.string(), CoreTypeCodec.instant(in), in.optional(CoreTypeCodec::instant));
    }

    static void measured(ByteWriter out, MigrationMetrics migrationMetrics) {
        out.optional(migrationMetrics.lagRecords(), ByteWriter::varint);
        out.optional(migrationMetrics.predictedGap(), CoreTypeCodec::duration);
        out.optional(migrationMetrics.certificate(), MigrationCodec::certificate);
        out.optional(migrationMetrics.writeGap(), CoreTypeCodec::duration);
    }

    static MigrationMetrics measured(ByteReader in) {
        return new MigrationMetrics(
                in.optional(ByteReader::varint),
                in.optional(CoreTypeCodec::duration),
                in.optional(MigrationCodec::certificate),
                in.optional(CoreTypeCodec::duration));
    }

    private static void state(ByteWriter out, DdlState state) {
        switch (state) {
            case DdlState.Underway _ -> out.u8(1);
            case DdlState.Finished _ -> out.u8(2);
            case DdlState.Abandoned s -> out.u8(3).string(s.reason());
        }
    }

    private static DdlState state(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new DdlState.Underway();
            case 2 -> new DdlState.Finished();
            case 3 -> new DdlState.Abandoned(in.string());
            default -> throw in.corrupt("unknown state " + tag);
        };
    }
}
