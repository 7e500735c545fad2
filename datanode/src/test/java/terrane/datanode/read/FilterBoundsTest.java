package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.TimeRange;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarZone;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;

class FilterBoundsTest {
    private static final RowExpr TIME = new RowExpr.Stored(1);

    private static Optional<Boolean> decide(RowExpr filter, long from, long to) {
        return new FilterBounds(TIME, new TimeRange(from, to)).decide(filter);
    }

    private static RowExpr whole(long value) {
        return new RowExpr.WholeValue(value);
    }

    @Test
    void arithmeticKeepsOrReversesTheOrder() {
        var tenth = Operation.DIVIDE.of(Operation.SUBTRACT.of(whole(100), TIME), whole(10));
        var filter = Operation.EQUAL.of(tenth, whole(3));

        assertThat(decide(filter, 0, 60)).contains(false);
        assertThat(decide(filter, 60, 61)).isEmpty();
        assertThat(decide(filter, 61, 70)).contains(true);
        assertThat(decide(filter, 71, 999)).contains(false);
        assertThat(decide(filter, Long.MIN_VALUE, 0)).as("it overflows").isEmpty();
    }

    @Test
    void fieldsAndNullsDecideNothing() {
        var early = Operation.LESS.of(Operation.ADD.of(TIME, whole(1)), whole(10));
        var small = Operation.LESS.of(new RowExpr.Stored(2), whole(10));
        var unknown = Operation.LESS.of(TIME, new RowExpr.NullValue(false));

        assertThat(decide(Operation.AND.of(early, small), 9, 99)).contains(false);
        assertThat(decide(Operation.AND.of(early, small), 0, 8)).isEmpty();
        assertThat(decide(Operation.OR.of(early, small), 9, 99)).isEmpty();
        assertThat(decide(Operation.NOT.of(unknown), 0, 8)).isEmpty();
    }

    /// At 00:01 the clocks went back to 23:01, so both ends lie in the later day.
    @Test
    void dayThatStepsBackIsNotEnclosedByItsEnds() {
        var zone = CalendarZone.of(ZoneId.of("America/St_Johns"));
        var filter =
                Operation.EQUAL.of(
                        new RowExpr.Calendar(CalendarField.DATE, TIME, 1, zone),
                        whole(LocalDate.parse("2006-10-28").toEpochDay()));
        long midnight = Instant.parse("2006-10-29T02:30:00Z").getEpochSecond();

        assertThat(decide(filter, midnight, midnight + 7_200)).isEmpty();
        assertThat(decide(filter, midnight + 60, midnight + 3_599)).contains(true);
        assertThat(decide(filter, midnight + 3_600, midnight + 999_999)).contains(false);
    }
}
