package terrane.query.result;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.scan.TextFormat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The formats that are JSON.
final class JsonResults {
    private JsonResults() {}

    private static void separate(JsonBuffer out, int statement) {
        if (statement > 0) {
            out.raw(',');
        }
    }

    /// `{"output":[{"records":{"schema":…,"rows":[[…]],"total_rows":1}}],"execution_time_ms":1}`
    static final class GreptimeV1 implements ResultWriter {
        private final JsonBuffer out;
        private final JsonRows rows;
        private final List<String> notices = new ArrayList<>();

        GreptimeV1(JsonBuffer out) {
            this.out = out;
            this.rows = new JsonRows(out, Optional.empty());
            out.raw("{\"output\":[");
        }

        @Override
        public void affectedRows(int statement, long count) {
            separate(out, statement);
            out.raw("{\"affectedrows\":").number(count);
            for (int i = 0; i < notices.size(); i++) {
                out.raw(i == 0 ? ",\"notices\":[" : ",").text(notices.get(i));
            }
            out.raw(notices.isEmpty() ? "}" : "]}");
            notices.clear();
        }

        @Override
        public void notice(String text) {
            notices.add(text);
        }

        @Override
        public void begin(int statement, Schema schema) {
            separate(out, statement);
            out.raw("{\"records\":{\"schema\":{\"column_schemas\":[");
            var columns = ArrowCells.columns(schema);
            for (int i = 0; i < columns.size(); i++) {
                out.raw(i > 0 ? ",{\"name\":" : "{\"name\":").text(columns.get(i).name());
                out.raw(",\"data_type\":").text(columns.get(i).type()).raw('}');
            }
            out.raw("]},\"rows\":[");
        }

        @Override
        public void add(VectorSchemaRoot more, boolean isFirst) {
            add(more, new MapDictionaryProvider(), isFirst);
        }

        @Override
        public void add(VectorSchemaRoot more, DictionaryProvider dictionaries, boolean isFirst) {
            rows.write(more, dictionaries, isFirst);
        }

        @Override
        public Optional<TextFormat> textFormat() {
            return Optional.of(TextFormat.JSON);
        }

        @Override
        public void end(long rowCount) {
            out.raw("],\"total_rows\":").number(rowCount).raw("}}");
        }

        @Override
        public void finish(long millis) {
            out.raw("],\"execution_time_ms\":").number(millis).raw('}');
        }
    }

    /// `{"results":[{"statement_id":0,"series":[{"name":"","columns":[…],"values":[[…]]}]}],…}`
    static final class InfluxV1 implements ResultWriter {
        private final JsonBuffer out;
        private final JsonRows rows;
        private final boolean hasEpoch;

        InfluxV1(JsonBuffer out, Optional<TimeUnit> epoch) {
            this.out = out;
            this.rows = new JsonRows(out, epoch);
            this.hasEpoch = epoch.isPresent();
            out.raw("{\"results\":[");
        }

        private void result(int statement) {
            separate(out, statement);
            out.raw("{\"statement_id\":").number(statement).raw(",\"series\":[");
        }

        @Override
        public void affectedRows(int statement, long count) {
            result(statement);
            out.raw("]}");
        }

        @Override
        public void begin(int statement, Schema schema) {
            result(statement);
            out.raw("{\"name\":\"\",\"columns\":[");
            for (int i = 0; i < schema.getFields().size(); i++) {
                separate(out, i);
                out.text(schema.getFields().get(i).getName());
            }
            out.raw("],\"values\":[");
        }

        @Override
        public void add(VectorSchemaRoot more, boolean isFirst) {
            add(more, new MapDictionaryProvider(), isFirst);
        }

        @Override
        public void add(VectorSchemaRoot more, DictionaryProvider dictionaries, boolean isFirst) {
            rows.write(more, dictionaries, isFirst);
        }

        @Override
        public Optional<TextFormat> textFormat() {
            return hasEpoch ? Optional.empty() : Optional.of(TextFormat.JSON);
        }

        @Override
        public void end(long rowCount) {
            out.raw("]}]}");
        }

        @Override
        public void finish(long millis) {
            out.raw("],\"execution_time_ms\":").number(millis).raw('}');
        }
    }

    /// `{"data":[{"host":"a","usage":0.5}],"execution_time_ms":1}`
    static final class Objects implements ResultWriter {
        private final JsonBuffer out;
        private final JsonRows rows;
        private List<String> names = List.of();

        Objects(JsonBuffer out) {
            this.out = out;
            this.rows = new JsonRows(out, Optional.empty());
        }

        @Override
        public void affectedRows(int statement, long count) {
            out.raw("{\"data\":[],\"affected_rows\":").number(count);
        }

        @Override
        public void begin(int statement, Schema schema) {
            names = schema.getFields().stream().map(Field::getName).toList();
            out.raw("{\"data\":[");
        }

        @Override
        public void add(VectorSchemaRoot more, boolean isFirst) {
            for (int row = 0; row < more.getRowCount(); row++) {
                out.raw(row > 0 || !isFirst ? ",{" : "{");
                for (int i = 0; i < names.size(); i++) {
                    separate(out, i);
                    out.text(names.get(i)).raw(':');
                    rows.cell(more.getVector(i), row);
                }
                out.raw('}');
            }
        }

        @Override
        public void end(long rowCount) {
            out.raw(']');
        }

        @Override
        public void finish(long millis) {
            out.raw(",\"execution_time_ms\":").number(millis).raw('}');
        }
    }
}
