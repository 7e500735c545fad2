package terrane.frontend.read.pushdown;

import org.jspecify.annotations.Nullable;

import terrane.query.plan.KeysetSearch;
import terrane.query.plan.KeysetSearch.KeyRange;
import terrane.query.result.AppendingSink;
import terrane.query.result.RowSink;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.LimitPlanner;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.limit.Keyset;
import terrane.query.sql.tree.QueryNode;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// The queries of a [KeysetSearch].
public record KeysetQueries(
        AnalyzedSelect select,
        Keyset keyset,
        LimitPlanner planner,
        Runner runner,
        AppendingSink result)
        implements KeysetSearch.Source {
    /// Repeats a query as long as the sink allows.
    public interface Runner {
        void select(AnalyzedSelect select, RowSink sink) throws InterruptedException;
    }

    @Override
    public long count() throws InterruptedException {
        return number(ask(_ -> keyset.count()).orElseThrow(), 0);
    }

    @Override
    public Optional<KeysetSearch.Bucket> divide(List<KeyRange> run, int key, int round, long row)
            throws InterruptedException {
        return ask(binder -> keyset.divide(run, key, round, row, binder))
                .map(found ->
                        new KeysetSearch.Bucket(
                                new KeyRange(found.get(0), found.get(1)),
                                number(found, 2),
                                number(found, 3)));
    }

    private Optional<List<@Nullable String>> ask(Function<Binder, QueryNode> query)
            throws InterruptedException {
        var found = new CollectedTexts();
        runner.select(planner.counting(select, query), found);
        return found.rows().stream().findFirst();
    }

    private static long number(List<@Nullable String> row, int column) {
        return Long.parseLong(Objects.requireNonNull(row.get(column)));
    }

    @Override
    public long read(KeysetSearch.Span span, long limit, long offset) throws InterruptedException {
        runner.select(
                planner.changed(
                        select, (root, binder) -> keyset.read(root, span, limit, offset, binder)),
                result);
        return result.next();
    }
}
