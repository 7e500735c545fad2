package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.Nullable;

import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.refused.RefusedRows;
import terrane.frontend.write.series.SingleSamples;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// One request of remote write, of which only the series that the writer asks for are decoded.
final class RemoteWriteRequest implements MetricSamples.Request {
    private final byte[] body;
    private final ShapeCache shapes;
    private final List<ProtoMessage> series = new ArrayList<>();

    /// Null in version 1.0.
    private final @Nullable List<ProtoMessage> symbols;

    private final List<ProtoMessage> metadata = new ArrayList<>();

    /// By a row of [#findSingles], its place among the series.
    private int[] singles = new int[0];

    RemoteWriteRequest(ProtoMessage request, boolean isSecond, ShapeCache shapes)
            throws IOException {
        this.body = request.bytes();
        this.shapes = shapes;
        this.symbols = isSecond ? new ArrayList<>() : null;
        if (symbols == null) {
            request.collect(1, series, 3, metadata);
        } else {
            request.collect(5, series, 4, symbols);
        }
    }

    @Override
    public int seriesCount() {
        return series.size();
    }

    @Override
    public void findSingles(SingleSamples found) {
        var reader = new SingleSampleReader(body, found);
        singles = new int[series.size()];
        int count = 0;
        for (int i = 0; i < singles.length; i++) {
            if (symbols == null
                    ? reader.readFirst(series.get(i))
                    : reader.readSecond(series.get(i), symbols)) {
                singles[count++] = i;
            }
        }
    }

    @Override
    public MetricSamples decode(boolean[] isLeftOut, int[] sampleOfRow) throws IOException {
        int count = series.size() - count(isLeftOut);
        return count == 0 && metadata.isEmpty()
                ? new MetricSamples(RefusedRows.Protocol.PROMETHEUS)
                : decode(new RemoteWrite(body, symbols, count, shapes), isLeftOut, sampleOfRow);
    }

    private MetricSamples decode(RemoteWrite decoder, boolean[] isLeftOut, int[] sampleOfRow)
            throws IOException {
        var samples = decoder.samples();
        for (int i = 0, row = 0; i < series.size(); i++) {
            boolean isSingle = row < isLeftOut.length && singles[row] == i;
            int next = samples.count();
            if (!isSingle || !isLeftOut[row]) {
                decoder.addSeries(series.get(i));
            }
            if (isSingle && samples.count() > next) {
                sampleOfRow[row] = next;
            }
            row += isSingle ? 1 : 0;
        }
        for (var each : metadata) {
            decoder.addMetadata(each);
        }
        return samples;
    }

    @Override
    public MetricSamples decode(int[] rows) throws IOException {
        var decoder = new RemoteWrite(body, symbols, rows.length, shapes);
        for (int row : rows) {
            decoder.addSeries(series.get(singles[row]));
        }
        return decoder.samples();
    }

    private static int count(boolean[] flags) {
        int count = 0;
        for (boolean isSet : flags) {
            count += isSet ? 1 : 0;
        }
        return count;
    }
}
