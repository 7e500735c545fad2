package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;
import terrane.query.plan.TableLookup;
import terrane.query.result.DiscardedJson;
import terrane.query.sql.SelectPlanner;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SerialSessionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String THREADS = "SELECT current_setting('threads')";
    private static final String LARGE = "SELECT count(DISTINCT range * 7) FROM range(1000000)";

    private DuckDatabase database;

    @BeforeAll
    void open(@TempDir Path folder) {
        database =
                DuckDatabase.open(
                        new DuckDatabase.Limits(folder, 128L << 20, 2), new SystemClock());
    }

    @AfterAll
    void close() {
        database.close();
    }

    @Test
    void hasOneThreadUntilItAsksForAll() throws Exception {
        try (var session = session()) {
            assertThat(value(session, THREADS)).isEqualTo("1");
            assertThat(session.useAllThreads()).isTrue();
            assertThat(value(session, THREADS)).isEqualTo("2");
            assertThat(session.useAllThreads()).isFalse();
        }
    }

    @Test
    void readsNoFileAndChangesNoSetting(@TempDir Path folder) {
        try (var session = session()) {
            assertThatThrownBy(() -> value(session, "FROM glob('%s/*')".formatted(folder)))
                    .hasMessageContaining("disabled");
            assertThatThrownBy(() -> value(session, "SET threads = 4"))
                    .hasMessageContaining("locked");
        }
    }

    @Test
    void aRestThatNeedsMoreMemoryRunsAgainWithAll() throws Exception {
        try (var session = session()) {
            assertThatThrownBy(() -> value(session, LARGE)).hasMessageContaining("more memory");
        }
        var result = new DiscardedJson();
        PieceSource none =
                _ ->
                        new PieceSource.Parts() {
                            @Override
                            public Optional<PieceSource.Part> next() {
                                return Optional.empty();
                            }

                            @Override
                            public void close() {}
                        };

        new SelectExecutor(database)
                .cuts()
                .execute(
                        new CutSelect(LARGE, List.of(), List.of(), Optional.empty(), false),
                        none,
                        TIMEOUT,
                        result);

        assertThat(result.rowCount()).isEqualTo(1);
    }

    @Test
    void aLongStatementIsPlanned() throws Exception {
        String list =
                IntStream.range(0, 60_000)
                        .mapToObj(i -> "'host_" + i + "'")
                        .collect(Collectors.joining(", "));

        var plan =
                new SelectPlanner(database)
                        .plan(
                                "SELECT 7 / 2, 'x' IN (%s)".formatted(list),
                                "public",
                                TableLookup.of(List.of()));

        assertThat(plan.sql()).contains("'host_59999'");
    }

    private DuckSession session() {
        return database.serialSession(database.clock().nanosAfter(TIMEOUT));
    }

    private static String value(DuckSession session, String sql) throws InterruptedException {
        return session.run(() -> {
            try (var statement = session.statement();
                    var rows = statement.executeQuery(sql)) {
                return rows.next() ? rows.getString(1) : "";
            }
        });
    }
}
