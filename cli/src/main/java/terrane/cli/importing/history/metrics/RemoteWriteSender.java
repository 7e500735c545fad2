package terrane.cli.importing.history.metrics;

import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

import terrane.cli.importing.run.ImportRun;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.histogram.NativeHistogram;
import terrane.frontend.protocol.prometheus.HistogramMessage;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/// Sends samples to a frontend by remote write, as a Prometheus would.
final class RemoteWriteSender implements SliceReceiver.Output {
    /// About 100,000 samples, before they are packed.
    private static final int REQUEST_BYTES = 2 << 20;

    private static final int SERIES_SAMPLES_MAX = 16_384;

    /// Of different reasons for refused samples that the user is told.
    private static final int REASONS_MAX = 20;

    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/x-protobuf", "Content-Encoding", "snappy");

    private final ImportRun run;
    private final String target;
    private final LongConsumer progress;
    private final Set<String> reasons = new HashSet<>();
    private final long[] times = new long[SERIES_SAMPLES_MAX];
    private final double[] values = new double[SERIES_SAMPLES_MAX];
    private ByteWriter request = new ByteWriter();

    /// The fields of the current series that are native histograms.
    private ByteWriter histograms = new ByteWriter();

    private Labels labels = Labels.EMPTY;
    private int size;
    private long samples;

    /// @param parameters of the URL, url-encoded
    /// @param progress takes the number of samples that are sent
    RemoteWriteSender(ImportRun run, String parameters, LongConsumer progress) {
        this.run = run;
        this.target = "/v1/prometheus/write?" + parameters;
        this.progress = progress;
    }

    @Override
    public void add(Labels series, long millis, double value, @Nullable NativeHistogram histogram)
            throws InterruptedException {
        if (size == SERIES_SAMPLES_MAX
                || histograms.size() >= REQUEST_BYTES
                || !series.equals(labels)) {
            endSeries();
            if (request.size() >= REQUEST_BYTES) {
                flush();
            }
        }
        labels = series;
        if (histogram == null) {
            times[size] = millis;
            values[size++] = value;
        } else {
            histograms
                    .u8(ProtoMessage.sizedTag(4))
                    .bytes(HistogramMessage.encode(millis, histogram));
        }
        samples++;
    }

    private void endSeries() {
        if (size > 0 || histograms.size() > 0) {
            var series =
                    new RawSeries(labels, Arrays.copyOf(times, size), Arrays.copyOf(values, size));
            byte[] floats = RemoteWrite.encode(series);
            request.u8(ProtoMessage.sizedTag(1))
                    .bytes(histograms.raw(floats, 0, floats.length).toBytes());
            histograms = new ByteWriter();
            size = 0;
        }
    }

    /// Blocks until the frontend has answered for every sample so far. The comparison at the end
    /// shows those that it has refused.
    void flush() throws InterruptedException {
        endSeries();
        if (request.size() > 0 && !run.isDryRun()) {
            var reply = run.post(target, HEADERS, pack(request.toBytes()));
            if (!reply.isSuccessful()) {
                noteRefusal(ImportRun.error(reply));
            }
        }
        request = new ByteWriter();
        progress.accept(samples);
    }

    private void noteRefusal(String error) {
        var reason = error.replaceFirst("(?s)^.*?samples were written and [0-9]+ refused: ", "");
        if (reason.equals(error)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "the frontend refuses the samples: %s", error);
        }
        if (reasons.size() < REASONS_MAX && reasons.add(reason)) {
            run.note("the frontend refuses some samples: " + reason);
        }
    }

    private static byte[] pack(byte[] message) {
        try {
            return Snappy.compress(message);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot pack samples", e);
        }
    }
}
