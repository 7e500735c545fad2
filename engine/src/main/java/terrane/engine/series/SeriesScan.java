package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.SeriesChoice;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Yields the rows of a region as a [SliceReader] does, one slice after the other.
///
/// Not thread-safe.
public final class SeriesScan implements Closeable {
    private final SeriesRequest request;
    private final FileCaches files;
    private final WantedSeries wanted;
    private final Deque<SeriesSlice> slices;
    private @Nullable SliceReader open;

    /// @param slices whose times do not overlap
    public SeriesScan(SeriesRequest request, List<SeriesSlice> slices, FileCaches files) {
        this(request, slices, files, false);
    }

    /// Begins without slices.
    ///
    /// @param choice what the conditions on tags imply
    public SeriesScan(SeriesRequest request, SeriesChoice choice, FileCaches files) {
        this.request = request;
        this.wanted =
                new WantedSeries(
                        new SeriesSelector(
                                request.schema(), request.tagConditions(), choice, files));
        this.slices = new ArrayDeque<>();
        this.files = files;
    }

    /// @param isReadAgain see [WantedSeries#isReadAgain]
    SeriesScan(
            SeriesRequest request,
            List<SeriesSlice> slices,
            FileCaches files,
            boolean isReadAgain) {
        this.request = request;
        this.wanted =
                new WantedSeries(SeriesSelector.of(request, files)) {
                    @Override
                    boolean isReadAgain() {
                        return isReadAgain;
                    }
                };
        this.slices = new ArrayDeque<>(slices);
        this.files = files;
    }

    /// Lets it go on with one more slice, also after its end.
    public void append(SeriesSlice slice) {
        slices.add(slice);
    }

    /// @return empty at the end
    /// @throws terrane.core.TerraneException.Corrupt if a file is damaged
    public Optional<SeriesRun> next() throws IOException {
        while (true) {
            var slice = open;
            if (slice == null) {
                if (slices.isEmpty()) {
                    return Optional.empty();
                }
                slice = SliceReader.open(request, slices.removeFirst(), wanted, files);
                open = slice;
            }
            var run = slice.next();
            if (run.isPresent()) {
                return run;
            }
            close();
        }
    }

    @Override
    public void close() throws IOException {
        var slice = open;
        open = null;
        if (slice != null) {
            slice.close();
        }
    }
}
