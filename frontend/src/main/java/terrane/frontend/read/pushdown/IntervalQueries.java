package terrane.frontend.read.pushdown;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.plan.IntervalSearch;
import terrane.query.plan.RowQuery;
import terrane.query.plan.TableScan;
import terrane.query.result.AppendingSink;
import terrane.query.result.RowSink;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.limit.TimeLimit;

import java.util.List;
import java.util.stream.LongStream;

/// The queries of an [IntervalSearch].
public final class IntervalQueries implements IntervalSearch.Source {
    /// Each method repeats its query as long as the sink allows.
    public interface Runner {
        void select(AnalyzedSelect select, RowSink sink) throws InterruptedException;

        /// As [IntervalSearch.Source#storedTimes], of the regions that a scan reads.
        List<TimeRange> storedTimes(TableScan scan) throws InterruptedException;

        /// May read only some regions, or none, and may fail before the end.
        void sample(RowQuery query, RowSink sink) throws InterruptedException;
    }

    private final AnalyzedSelect select;
    private final TimeLimit limit;
    private final Runner runner;
    private final AppendingSink result;

    private IntervalQueries(AnalyzedSelect select, TimeLimit limit, Runner runner, RowSink sink) {
        this.select = select;
        this.limit = limit;
        this.runner = runner;
        this.result = new AppendingSink(sink);
    }

    /// Does not end the sink.
    public static void run(AnalyzedSelect select, TimeLimit limit, Runner runner, RowSink sink)
            throws InterruptedException {
        IntervalSearch.run(new IntervalQueries(select, limit, runner, sink), limit.goal());
    }

    @Override
    public List<TimeRange> storedTimes() throws InterruptedException {
        return runner.storedTimes(limit.scan());
    }

    /// A condition on a field could make the sample read all rows.
    @Override
    public long[] sample(TimeRange times) throws InterruptedException {
        var table = limit.scan().table();
        var tagIds = table.schema().tags().stream().map(Column::id).toList();
        List<Predicate> onTags =
                limit.scan().spec().predicates().stream()
                        .filter(each -> tagIds.contains(each.columnId()))
                        .toList();
        var rows =
                new ScanRequest(
                        List.of(table.schema().timeIndex().id()),
                        times,
                        onTags,
                        IntervalSearch.SAMPLE_ROWS);
        var order = new RowRequest.Selection.ByTime(limit.goal().isDescending());
        var found = new Numbers();
        runner.sample(new RowQuery(table, new RowRequest(rows, order), 0), found);
        return found.all.build().toArray();
    }

    @Override
    public long count(TimeRange times) throws InterruptedException {
        var found = new Numbers();
        runner.select(select.narrowed(root -> limit.count(root, times)), found);
        return found.all.build().sum();
    }

    @Override
    public long read(TimeRange times, long rows, long offset) throws InterruptedException {
        // The plan of the whole statement is known already.
        runner.select(
                times.equals(limit.goal().times())
                        ? select
                        : select.narrowed(root -> limit.read(root, times, rows, offset)),
                result);
        return result.next();
    }

    /// Collects one column of counts, or of times in their own unit.
    private static final class Numbers implements RowSink {
        private LongStream.Builder all = LongStream.builder();

        @Override
        public void begin(Schema columns) {
            all = LongStream.builder();
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            var column = rows.getVector(0);
            for (int row = 0; row < rows.getRowCount(); row++) {
                all.add(
                        column instanceof TimeStampVector times
                                ? times.get(row)
                                : ((BigIntVector) column).get(row));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void end() {}

        @Override
        public boolean hasSent() {
            return false;
        }
    }
}
