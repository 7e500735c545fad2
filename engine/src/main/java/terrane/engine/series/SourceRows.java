package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.util.Optional;

/// Neighbouring rows of one series in one source.
///
/// @param number of the series in the source
/// @param to the row behind the last
record SourceRows(SeriesSource source, int number, int from, int to) {
    long firstTime() throws IOException {
        return source.time(from);
    }

    long lastTime() throws IOException {
        return source.time(to - 1);
    }

    /// A copy.
    long[] times() throws IOException {
        long[] times = new long[to - from];
        for (int row = from; row < to; ) {
            int end = Math.min(to, source.blockEnd(row));
            var block = (ColumnValues.Longs) source.values(SeriesRequest.TIME, row);
            System.arraycopy(block.values(), source.place(row), times, row - from, end - row);
            row = end;
        }
        return times;
    }

    /// Empty if the rows are plain.
    byte[] states() throws IOException {
        byte[] states = new byte[isPlain() ? 0 : to - from];
        for (int i = 0; i < states.length; i++) {
            states[i] = (byte) source.state(from + i);
        }
        return states;
    }

    boolean isPlain() {
        return source.isPlain(number);
    }

    /// The last of these rows.
    SourceRows last() {
        return new SourceRows(source, number, to - 1, to);
    }

    /// The rows that are not before a time.
    Optional<SourceRows> since(long time) throws IOException {
        int first = to;
        while (first > from && source.time(first - 1) >= time) {
            first--;
        }
        return first == to
                ? Optional.empty()
                : Optional.of(new SourceRows(source, number, first, to));
    }

    /// The rows that are decoded together with the first.
    SourceRows block() throws IOException {
        return new SourceRows(source, number, from, Math.min(to, source.blockEnd(from)));
    }

    /// These rows, which must be decoded together.
    SeriesRun run() throws IOException {
        int place = source.place(from);
        int end = place + to - from;
        return new SeriesRun() {
            @Override
            public SeriesTable.View series() {
                return source.series();
            }

            @Override
            public int number() {
                return number;
            }

            @Override
            public int from() {
                return place;
            }

            @Override
            public int to() {
                return end;
            }

            @Override
            public ColumnValues values(int column) throws IOException {
                return source.values(column, from);
            }

            @Override
            public @Nullable SourcePages pages() {
                return source.pages();
            }

            @Override
            public int firstRow() {
                return from - place;
            }
        };
    }
}
