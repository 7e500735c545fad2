package terrane.query.execute;

import terrane.core.TerraneException;
import terrane.duckdb.ComputedResult;
import terrane.duckdb.DuckErrors;
import terrane.duckdb.DuckSession;
import terrane.query.result.RowSink;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Computes the whole result of a query, and then passes its rows on, in steps of a [DuckSession]:
/// between two steps a slow client holds no thread of DuckDB.
final class Results {

    /// What makes many rows of few, as DuckDB prints it.
    private static final Pattern MULTIPLYING =
            Pattern.compile("JOIN| , |RECURSIVE|(?:unnest|range|generate_series)\"?\\(");

    /// Readies the relations of a query for a second run.
    interface Rewind {
        void run() throws InterruptedException;
    }

    private final DuckSession session;
    private final Rewind rewind;
    private final BooleanSupplier isWanted;
    private final RowSink sink;

    /// Whether the last step has passed rows on.
    private boolean hasNewRows;

    /// @param isWanted is asked when a result is computed
    Results(DuckSession session, Rewind rewind, BooleanSupplier isWanted, RowSink sink) {
        this.session = session;
        this.rewind = rewind;
        this.isWanted = isWanted;
        this.sink = sink;
    }

    /// @return whether the result was wanted
    boolean read(String sql) throws InterruptedException {
        // To begin streaming takes a tenth of a millisecond, which small statements are spared.
        boolean isSmall = session.isSerial() && !MULTIPLYING.matcher(sql).find();
        var result = isSmall ? buffered(sql) : streamed(sql);
        if (result.isEmpty()) {
            return false;
        }
        while (hasNewRows) {
            sink.flush();
            hasNewRows = result.get().hasNext() && session.run(() -> passNext(result.get()));
        }
        return true;
    }

    private Optional<ComputedResult> buffered(String sql) throws InterruptedException {
        return session.run(() -> begin(ComputedResult.buffered(session, sql)));
    }

    private Optional<ComputedResult> streamed(String sql) throws InterruptedException {
        try {
            return session.run(() -> begin(ComputedResult.streamed(session, sql)));
        } catch (TerraneException.Rejected e) {
            if (!DuckErrors.lacksReason(e.getCause())) {
                throw e;
            }
            rewind.run();
            return buffered(sql);
        }
    }

    /// A small result takes only this one step.
    private Optional<ComputedResult> begin(ComputedResult result) throws IOException {
        if (!isWanted.getAsBoolean()) {
            result.close();
            return Optional.empty();
        }
        sink.begin(result.schema());
        hasNewRows = result.hasNext() && passNext(result);
        return Optional.of(result);
    }

    private boolean passNext(ComputedResult result) throws IOException {
        sink.add(result.next());
        return true;
    }
}
