package terrane.cli.upgrade.format1;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.CoreTypeCodec;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A state of a migration in format 1, and the readers of what the catalog stores beside it.
///
/// @param nodes source and target of `HANDING_OVER`, the claimant of `RECLAIMING`; otherwise empty
/// @param epoch that these two states allocate
record OldMigration(Step step, List<Node> nodes, Epoch epoch) {
    /// In the order of their tags.
    enum Step {
        OPENING,
        CATCHING_UP,
        HANDING_OVER,
        RECLAIMING,
        COMPLETED,
        ROLLED_BACK
    }

    /// What decides whether a migration may begin.
    record Plan(RegionId region, Optional<PeerId> source, PeerId target) {}

    boolean isFinished() {
        return step == Step.COMPLETED || step == Step.ROLLED_BACK;
    }

    boolean canPrecede(Step next) {
        return switch (step) {
            case OPENING ->
                    Set.of(Step.CATCHING_UP, Step.RECLAIMING, Step.ROLLED_BACK).contains(next);
            case CATCHING_UP ->
                    Set.of(Step.HANDING_OVER, Step.RECLAIMING, Step.ROLLED_BACK).contains(next);
            case HANDING_OVER -> Set.of(Step.RECLAIMING, Step.COMPLETED).contains(next);
            case RECLAIMING ->
                    Set.of(Step.RECLAIMING, Step.COMPLETED, Step.ROLLED_BACK).contains(next);
            case COMPLETED, ROLLED_BACK -> false;
        };
    }

    static OldMigration read(ByteReader in) {
        var step = OldTables.tagged(in, List.of(Step.values()), "migration state");
        return switch (step) {
            case HANDING_OVER ->
                    new OldMigration(
                            step,
                            List.of(CoreTypeCodec.node(in), CoreTypeCodec.node(in)),
                            CoreTypeCodec.epoch(in));
            case RECLAIMING ->
                    new OldMigration(
                            step, List.of(CoreTypeCodec.node(in)), CoreTypeCodec.epoch(in));
            case ROLLED_BACK -> {
                in.string(); // the reason
                in.u8(); // how it is reported
                yield new OldMigration(step, List.of(), Epoch.NONE);
            }
            case OPENING, CATCHING_UP, COMPLETED -> new OldMigration(step, List.of(), Epoch.NONE);
        };
    }

    static Plan readPlan(ByteReader in) {
        var region = CoreTypeCodec.region(in);
        in.u8(); // the cause
        var request = new Plan(region, in.optional(CoreTypeCodec::peer), CoreTypeCodec.peer(in));
        in.signed(); // the timeout
        in.optional(ByteReader::signed); // the longest pause
        in.bool(); // whether it is a dry run
        in.signed(); // when it was submitted
        return request;
    }

    /// Skips the lag, the predicted gap, the certificate and the write gap.
    static void skipMeasurements(ByteReader in) {
        in.optional(ByteReader::varint);
        in.optional(ByteReader::signed);
        if (in.bool()) {
            skipCertificate(in);
        }
        in.optional(ByteReader::signed);
    }

    private static void skipCertificate(ByteReader in) {
        in.optional(ByteReader::varint); // the source's epoch
        in.varint(); // the target's
        in.varint(); // the offset of the fence
        in.varint(); // the version of the manifest
        in.string(); // its digest
        if (in.bool()) {
            skipSum(in);
        }
        skipSum(in);
        int flags = in.u8();
        if ((flags & 1) != 0) {
            in.bool(); // whether they agreed
        }
        if ((flags & 2) != 0) {
            in.varint(); // skipped records
        }
    }

    /// Skips a sum over unflushed records.
    static void skipSum(ByteReader in) {
        in.varint();
        in.varint();
        in.i64();
    }
}
