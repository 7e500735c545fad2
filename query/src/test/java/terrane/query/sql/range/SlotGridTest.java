package terrane.query.sql.range;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.table.ColumnType;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.sql.tree.SqlNodes;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// Compares the slots of random times around the changes of a zone's offset with `java.time`.
class SlotGridTest {
    private static final List<ColumnType> UNITS =
            List.of(
                    ColumnType.TIMESTAMP_SECOND,
                    ColumnType.TIMESTAMP_MILLISECOND,
                    ColumnType.TIMESTAMP_MICROSECOND,
                    ColumnType.TIMESTAMP_NANOSECOND);

    private static final List<Duration> STEPS =
            List.of(
                    Duration.ofMinutes(5),
                    Duration.ofMinutes(30),
                    Duration.ofHours(6),
                    Duration.ofDays(1),
                    Duration.ofDays(7));

    @TempDir private static Path folder;
    private static DuckDatabase database;

    @BeforeAll
    static void start() {
        database =
                DuckDatabase.open(
                        new DuckDatabase.Limits(folder, 256L << 20, 2), new SystemClock());
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UTC",
                "-09:30",
                "America/New_York",
                "America/Sao_Paulo",
                "America/Havana",
                "Asia/Kathmandu",
                "Australia/Lord_Howe",
                "Pacific/Apia"
            })
    void slotsBeginWhereTheClocksOfTheZoneSay(String name) throws InterruptedException {
        var zone = ZoneId.of(name);
        var random = new SplittableRandom(name.hashCode());
        var origin = SlotOrigin.of(SqlNodes.text(""), zone, Instant.EPOCH);
        for (var unit : UNITS) {
            for (var step : STEPS) {
                var times = times(zone, step, unit, random);
                var found = slots(new SlotGrid(step, origin, zone, unit), times, unit);
                assertThat(found)
                        .as("%s in %s of %s", step, unit, times)
                        .isEqualTo(times.stream().map(time -> slot(time, step, zone)).toList());
            }
        }
    }

    /// Times from 1950 to 2040, each with the beginning of its slot and the value before that.
    private static List<Instant> times(
            ZoneId zone, Duration step, ColumnType unit, SplittableRandom random) {
        var times = new ArrayList<Instant>();
        var tick = SlotGrid.tick(unit);
        for (int i = 0; i < 40; i++) {
            var any = Instant.ofEpochSecond(random.nextLong(-631_152_000L, 2_208_988_800L));
            var change = zone.getRules().nextTransition(any);
            long ticks = step.plusHours(1).dividedBy(tick);
            var time =
                    (change == null ? any : change.getInstant())
                            .plus(tick.multipliedBy(random.nextLong(-ticks, ticks)));
            times.addAll(List.of(time, slot(time, step, zone), slot(time, step, zone).minus(tick)));
        }
        return times;
    }

    private static Instant slot(Instant time, Duration step, ZoneId zone) {
        var local = time.atZone(zone);
        var epoch = LocalDate.EPOCH.atStartOfDay();
        long seconds = Duration.between(epoch, local.toLocalDateTime()).toSeconds();
        var begin = epoch.plusSeconds(seconds - Math.floorMod(seconds, step.toSeconds()));
        return step.toHours() == 0
                ? begin.toInstant(local.getOffset())
                : begin.atZone(zone).toInstant();
    }

    private static List<Instant> slots(SlotGrid grid, List<Instant> times, ColumnType unit)
            throws InterruptedException {
        String texts =
                times.stream()
                        .map(time -> "'" + LocalDateTime.ofInstant(time, ZoneOffset.UTC) + "'")
                        .map(text -> text.replaceFirst("(T..:..)'", "$1:00'"))
                        .collect(Collectors.joining(", "));
        String sql =
                "SELECT epoch_ns(%s) FROM (SELECT %s AS slot FROM (SELECT unnest([%s])::%s AS ts))"
                        .formatted(grid.time("slot"), grid.slot("ts", "0"), texts, unit.duckType());
        try (var session = database.session(database.clock().nanosAfter(Duration.ofMinutes(1)))) {
            return session.run(() -> {
                var slots = new ArrayList<Instant>();
                try (var statement = session.statement();
                        var rows = statement.executeQuery(sql)) {
                    while (rows.next()) {
                        slots.add(Instant.EPOCH.plusNanos(rows.getLong(1)));
                    }
                }
                return slots;
            });
        }
    }
}
