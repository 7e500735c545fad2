package terrane.query.sql.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;

import java.nio.file.Path;

class FunctionKindsTest {
    @Test
    void aMacroIsPureIfAllThatItCallsIs(@TempDir Path folder) throws Exception {
        var limits = new DuckDatabase.Limits(folder, 128L << 20, 1);
        try (var database = DuckDatabase.open(limits, new SystemClock());
                var session = database.session()) {
            var pure = FunctionKinds.of(session).pure();
            assertThat(pure)
                    .contains("nullif", "if", "split_part", "date_add", "fdiv", "fmod")
                    .contains("days_in_month", "list_max", "array_pop_back", "round_even")
                    .contains("+", "-", "date_trunc", "time_bucket", "strftime", "timezone")
                    .doesNotContain("now", "today", "age", "random")
                    .doesNotContain("geomean", "wavg", "json_group_array", "generate_subscripts")
                    .doesNotContain("ago", "pg_sleep", "pg_postmaster_start_time");
        }
    }
}
