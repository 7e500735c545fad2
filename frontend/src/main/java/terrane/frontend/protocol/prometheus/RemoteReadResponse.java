package terrane.frontend.protocol.prometheus;

import com.google.protobuf.CodedOutputStream;

import org.xerial.snappy.Snappy;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.scan.TimeRange;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.MetricStore;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The message `ReadResponse`. It begins with its length, so it must be complete before it is sent;
/// until then its series are kept compressed. For one request.
final class RemoteReadResponse {
    /// If the samples of some times do not fit into memory, the spans become so many times shorter.
    private static final int DIVISOR = 4;

    /// Each span finds and sends all series again.
    private static final int SPANS_MAX = 256;

    /// Snappy looks no further back.
    private static final int BLOCK_BYTES = 1 << 16;

    /// Of the objects around the bytes of a part, and around the parts of a series.
    private static final int PART_BYTES = 32;

    private static final int SERIES_BYTES = 96;

    private final MetricStore store;
    private final QueryMemory memory;
    private final List<SortedMap<Labels, Series>> results = new ArrayList<>();

    /// A `TimeSeries`: its labels with the samples of the first span, then those of each further
    /// one.
    private static final class Series {
        private final List<byte[]> packedParts = new ArrayList<>(1);
        private long length;
    }

    RemoteReadResponse(MetricStore store, QueryMemory memory) {
        this.store = store;
        this.memory = memory;
    }

    /// Reads the result of the next query.
    void add(List<LabelMatcher> matchers, TimeRange times) throws InterruptedException {
        var result = new TreeMap<Labels, Series>();
        results.add(result);
        int spans = 1;
        for (long from = times.from(); from <= times.to(); ) {
            long to = from + Math.min(times.to() - from, (times.to() - times.from()) / spans);
            long held = memory.heldBytes();
            List<RawSeries> found;
            try {
                found = store.read(matchers, new Fragment.Samples(new TimeRange(from, to)), memory);
            } catch (TerraneException.Rejected e) {
                if (e.code() != ErrorCode.OUT_OF_MEMORY || spans == SPANS_MAX) {
                    throw e;
                }
                spans *= DIVISOR;
                continue;
            } finally {
                memory.add(held - memory.heldBytes());
            }
            found.forEach(series -> append(series, result));
            from = to + 1;
        }
        if (length() > Integer.MAX_VALUE) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a response to remote read has at most 2 GiB; select fewer series or a shorter"
                            + " range");
        }
    }

    private void append(RawSeries samples, Map<Labels, Series> result) {
        memory.checkpoint();
        var series = result.computeIfAbsent(samples.labels(), _ -> new Series());
        boolean isFirst = series.packedParts.isEmpty();
        byte[] part =
                RemoteWrite.encode(
                        isFirst
                                ? samples
                                : new RawSeries(
                                        Labels.EMPTY,
                                        samples.times(),
                                        samples.values(),
                                        samples.histograms(),
                                        List.of()));
        try {
            series.packedParts.add(Snappy.compress(part));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        series.length += part.length;
        memory.add(
                (isFirst ? SERIES_BYTES + samples.labels().sizeBytes() : 0)
                        + PART_BYTES
                        + series.packedParts.getLast().length);
    }

    private long length() {
        return results.stream().mapToLong(result -> asField(length(result))).sum();
    }

    private static long length(Map<Labels, Series> result) {
        return result.values().stream().mapToLong(series -> asField(series.length)).sum();
    }

    private static long asField(long length) {
        return head(length).length + length;
    }

    private static byte[] head(long length) {
        return new ByteWriter(16).u8(ProtoMessage.sizedTag(1)).varint(length).toBytes();
    }

    /// Writes one block of Snappy, and closes the stream unless that fails.
    void send(OutputStream out) {
        try {
            out.write(new ByteWriter().varint(length()).toBytes());
            var pending = new ByteArrayOutputStream();
            for (var result : results) {
                pending.write(head(length(result)));
                for (var series : result.values()) {
                    send(series, pending, out);
                }
            }
            pack(pending, out);
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void send(Series series, ByteArrayOutputStream pending, OutputStream out)
            throws IOException {
        pending.write(head(series.length));
        for (byte[] part : series.packedParts) {
            pending.write(Snappy.uncompress(part));
            if (pending.size() >= BLOCK_BYTES) {
                pack(pending, out);
            }
        }
    }

    /// Without their lengths, blocks of Snappy follow each other as one.
    private static void pack(ByteArrayOutputStream pending, OutputStream out) throws IOException {
        byte[] block = Snappy.compress(pending.toByteArray());
        int from = CodedOutputStream.computeUInt32SizeNoTag(pending.size());
        out.write(block, from, block.length - from);
        pending.reset();
    }
}
