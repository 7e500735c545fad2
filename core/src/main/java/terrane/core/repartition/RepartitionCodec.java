package terrane.core.repartition;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.migration.MigrationPlan;
import terrane.core.partition.PartitionChecker;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.table.TableCodec;

import java.util.Arrays;

/// The bytes of repartitions, in the catalog, in manifests and in messages. From format level 7 on.
public final class RepartitionCodec {
    private RepartitionCodec() {}

    public static void ancestry(ByteWriter out, Ancestry ancestry) {
        CoreTypeCodec.procedure(out, ancestry.repartition());
        out.list(ancestry.parents(), RepartitionCodec::parent)
                .list(ancestry.children(), CoreTypeCodec::region);
        TableCodec.rule(out, ancestry.rule());
    }

    public static Ancestry ancestry(ByteReader in) {
        var ancestry =
                new Ancestry(
                        CoreTypeCodec.procedure(in),
                        in.list(RepartitionCodec::parent),
                        in.list(CoreTypeCodec::region),
                        TableCodec.rule(in));
        if (ancestry.parents().isEmpty()
                || ancestry.children().isEmpty()
                || ancestry.children().stream()
                        .anyMatch(child -> ancestry.rule().place(child.number()).isEmpty())) {
            throw in.corrupt(
                    "repartition without parents, or with children that its rule does not have");
        }
        return ancestry;
    }

    public static void parent(ByteWriter out, Ancestry.Parent parent) {
        CoreTypeCodec.region(out, parent.region());
        TableCodec.expr(out, parent.share());
    }

    public static Ancestry.Parent parent(ByteReader in) {
        return new Ancestry.Parent(CoreTypeCodec.region(in), TableCodec.expr(in));
    }

    public static void order(ByteWriter out, RepartitionOrder order) {
        switch (order) {
            case RepartitionOrder.Split(var region) -> CoreTypeCodec.region(out.u8(1), region);
            case RepartitionOrder.Merge(var first, var second) -> {
                CoreTypeCodec.region(out.u8(2), first);
                CoreTypeCodec.region(out, second);
            }
            case RepartitionOrder.ChangeWal(var region, var topic) -> {
                CoreTypeCodec.region(out.u8(3), region);
                out.optional(topic, ByteWriter::string);
            }
            case RepartitionOrder.Replace(var table, var from, var into) -> {
                CoreTypeCodec.table(out.u8(4), table);
                out.list(from, TableCodec::expr).list(into, TableCodec::expr);
            }
            case RepartitionOrder.ByHash(var table, var hash, int regionCount) -> {
                CoreTypeCodec.table(out.u8(5), table);
                TableCodec.expr(out.varint(regionCount), HashRange.of(hash));
            }
        }
    }

    public static RepartitionOrder order(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new RepartitionOrder.Split(CoreTypeCodec.region(in));
            case 2 ->
                    new RepartitionOrder.Merge(CoreTypeCodec.region(in), CoreTypeCodec.region(in));
            case 3 ->
                    new RepartitionOrder.ChangeWal(
                            CoreTypeCodec.region(in), in.optional(ByteReader::string));
            case 4 ->
                    new RepartitionOrder.Replace(
                            CoreTypeCodec.table(in),
                            in.list(TableCodec::expr),
                            in.list(TableCodec::expr));
            case 5 -> byHash(in);
            default -> throw in.corrupt("unknown order of a repartition " + tag);
        };
    }

    private static RepartitionOrder byHash(ByteReader in) {
        var table = CoreTypeCodec.table(in);
        long count = in.varint();
        if (count < 1
                || count > PartitionChecker.REGIONS_MAX
                || !(TableCodec.expr(in) instanceof HashRange range)
                || !range.isAll()) {
            throw in.corrupt("partitions by hash without a whole hash, or with a wrong count");
        }
        return new RepartitionOrder.ByHash(table, range.hash(), (int) count);
    }

    public static void limits(ByteWriter out, MigrationPlan.Limits limits) {
        CoreTypeCodec.duration(out, limits.replayTimeout());
        out.optional(limits.maxPause(), CoreTypeCodec::duration).bool(limits.dryRun());
    }

    public static MigrationPlan.Limits limits(ByteReader in) {
        return new MigrationPlan.Limits(
                CoreTypeCodec.duration(in), in.optional(CoreTypeCodec::duration), in.bool());
    }

    public static void plan(ByteWriter out, RepartitionPlan plan) {
        ancestry(out, plan.ancestry());
        limits(out.optional(plan.wal(), CoreTypeCodec::partition), plan.limits());
        CoreTypeCodec.instant(out.optional(plan.reason(), ByteWriter::string), plan.submitted());
    }

    public static RepartitionPlan plan(ByteReader in) {
        return new RepartitionPlan(
                ancestry(in),
                in.optional(CoreTypeCodec::partition),
                limits(in),
                in.optional(ByteReader::string),
                CoreTypeCodec.instant(in));
    }

    public static void state(ByteWriter out, RepartitionState state) {
        out.u8(state.tag());
    }

    public static RepartitionState state(ByteReader in) {
        int tag = in.u8();
        return Arrays.stream(RepartitionState.values())
                .filter(state -> state.tag() == tag)
                .findFirst()
                .orElseThrow(() -> in.corrupt("unknown state of a repartition " + tag));
    }

    public static void metrics(ByteWriter out, RepartitionMetrics metrics) {
        out.optional(metrics.predictedGap(), CoreTypeCodec::duration);
        out.optional(metrics.writeGap(), CoreTypeCodec::duration);
        out.optional(metrics.agreed(), ByteWriter::bool)
                .optional(metrics.inheritedFiles(), ByteWriter::varint);
    }

    public static RepartitionMetrics metrics(ByteReader in) {
        return new RepartitionMetrics(
                in.optional(CoreTypeCodec::duration),
                in.optional(CoreTypeCodec::duration),
                in.optional(ByteReader::bool),
                in.optional(ByteReader::varint));
    }
}
