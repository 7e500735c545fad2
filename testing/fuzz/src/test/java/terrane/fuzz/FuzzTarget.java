package terrane.fuzz;

import terrane.core.TerraneException;
import terrane.frontend.job.rules.RulesTarget;
import terrane.frontend.pipeline.LogsTarget;
import terrane.frontend.protocol.grpc.IngesterTarget;
import terrane.frontend.protocol.http.BodyTarget;
import terrane.frontend.protocol.mysql.MySqlTarget;
import terrane.frontend.protocol.otlp.OtlpTarget;
import terrane.frontend.protocol.postgres.PostgresTarget;
import terrane.frontend.protocol.prometheus.PrometheusTarget;
import terrane.metasrv.admin.AdminTarget;
import terrane.wire.rpc.FrameTarget;

import java.lang.management.ManagementFactory;
import java.util.Locale;

/// The readers that are fuzzed, and how much memory each may take for an input.
///
/// The limit is `constant + factor × length`. The constants leave room for what a reader allocates
/// for any input; the factors are about three times the largest value seen.
public enum FuzzTarget {
    /// A column of 1,024 rows takes 8 KiB however short its line is, so this factor follows the
    /// parser's limit on cells, not the length of the text.
    LINE_PROTOCOL(4_096),
    SQL(4_096),
    DURATION(256),
    ADMIN(256),
    BODY(4_096),
    WAL(256),
    ROWS(256),
    MANIFEST(256),
    CHANGE(256),
    FRAME(256),
    POSTGRES(256),
    MYSQL(4_096),
    INGESTER(4_096),
    REMOTE_WRITE(4_096),
    PROMQL(16_384),
    LOGS(16_384),
    PIPELINE(16_384),
    OTLP(16_384),
    RULES(16_384);

    /// What a reader may allocate for any input.
    private static final long CONSTANT_BYTES = 4L << 20;

    /// An input of 254 bytes took 59 KB without the agent and 6.1 MB with it.
    private static final int AGENT_FACTOR = 128;

    private static final com.sun.management.ThreadMXBean THREADS =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final int factor;

    FuzzTarget(int factor) {
        this.factor = factor;
    }

    /// Reads an input, and throws an [AssertionError] if what was read is not what it must be.
    interface Reader {
        void read(byte[] input);
    }

    private Reader reader() {
        return switch (this) {
            case LINE_PROTOCOL -> LineProtocol::read;
            case SQL -> Statements::read;
            case DURATION -> DurationText::read;
            case ADMIN -> AdminTarget::read;
            case BODY -> BodyTarget::read;
            case WAL -> StoredBytes::wal;
            case ROWS -> StoredBytes::rows;
            case MANIFEST -> StoredBytes::manifest;
            case CHANGE -> StoredBytes::change;
            case FRAME -> FrameTarget::read;
            case POSTGRES -> PostgresTarget::read;
            case MYSQL -> MySqlTarget::read;
            case INGESTER -> IngesterTarget::read;
            case REMOTE_WRITE -> PrometheusTarget::remoteWrite;
            case PROMQL -> PrometheusTarget::promql;
            case LOGS -> LogsTarget::body;
            case PIPELINE -> LogsTarget::pipeline;
            case OTLP -> OtlpTarget::read;
            case RULES -> RulesTarget::read;
        };
    }

    /// Returns the folder of the target's inputs, below `testing/fuzz/inputs`.
    String folder() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Checks everything that must hold for any input.
    ///
    /// @return number of bytes allocated
    long check(byte[] input) {
        return check(reader(), most(input), input);
    }

    /// Does the same as [#check] in a JVM with Jazzer's agent, which allocates many times the
    /// length of texts when it compares them.
    void search(byte[] input) {
        check(reader(), AGENT_FACTOR * most(input), input);
    }

    private long most(byte[] input) {
        return CONSTANT_BYTES + (long) factor * input.length;
    }

    static long check(Reader reader, long most, byte[] input) {
        long allocated = read(reader, input);
        if (allocated > most) {
            // Loading classes the first time can take tens of megabytes.
            allocated = read(reader, input);
        }
        if (allocated > most) {
            throw new AssertionError(
                    "%d bytes were allocated for an input of %d, at most %d"
                            .formatted(allocated, input.length, most));
        }
        return allocated;
    }

    private static long read(Reader reader, byte[] input) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            reader.read(input);
        } catch (TerraneException refused) {
            checkRefusal(refused);
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private static void checkRefusal(TerraneException refused) {
        switch (refused) {
            case TerraneException.Rejected _, TerraneException.Corrupt _ -> {}
            case TerraneException.NotLeader _,
                    TerraneException.Unavailable _,
                    TerraneException.Uncertain _ ->
                    throw new AssertionError("bytes alone are no reason for this", refused);
        }
        if (refused.text().isBlank()) {
            throw new AssertionError("a refusal says why", refused);
        }
    }
}
