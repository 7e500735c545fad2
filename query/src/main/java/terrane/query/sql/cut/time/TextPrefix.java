package terrane.query.sql.cut.time;

import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;

/// A part of the text of a time, as in `left(ts::STRING, 7)`. A year with more digits or an era
/// only pushes the finer units further out.
///
/// @param unit the finest one that it shows
record TextPrefix(Expr time, ChronoUnit unit) {
    /// @return empty for another call
    static Optional<TextPrefix> of(Expr call, Function<Expr, SqlType> types) {
        var all = call.arguments();
        var length =
                switch (call.function() + ":" + all.size()) {
                    case "left:2" -> count(all.get(1));
                    case "substr:3", "substring:3" ->
                            count(all.get(1))
                                    .flatMap(start -> count(all.get(2)).map(n -> start + n - 1));
                    default -> Optional.<Integer>empty();
                };
        return length.flatMap(TextPrefix::unit)
                .filter(_ -> isText(all.getFirst(), types))
                .map(unit -> new TextPrefix(withoutNanos(all.getFirst().child()), unit));
    }

    private static boolean isText(Expr text, Function<Expr, SqlType> types) {
        return text.is(Kind.CAST)
                && types.apply(text).equals(SqlType.TEXT)
                && types.apply(text.child()).isTimestamp();
    }

    private static Expr withoutNanos(Expr time) {
        return time.function().equals("__with_nanos") ? time.argument(0) : time;
    }

    private static Optional<Integer> count(Expr constant) {
        return constant.digits()
                .filter(digits -> digits.matches("[1-9]\\d?"))
                .map(Integer::valueOf);
    }

    /// @param length of `2026-11-22 16:40:00`
    private static Optional<ChronoUnit> unit(int length) {
        return Optional.ofNullable(
                switch ((length + 1) / 3) {
                    case 0, 1 -> ChronoUnit.YEARS;
                    case 2 -> ChronoUnit.MONTHS;
                    case 3 -> ChronoUnit.DAYS;
                    case 4 -> ChronoUnit.HOURS;
                    case 5 -> ChronoUnit.MINUTES;
                    case 6 -> ChronoUnit.SECONDS;
                    default -> null;
                });
    }
}
