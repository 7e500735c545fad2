package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `to_timestamp(text, format, …)` in each unit. The first format that fits counts, and text
/// without an offset is in the session's zone.
record TimeParsing(SqlType target) implements Rule {
    @Override
    public Optional<Expr> apply(Expr call, Site site) {
        var arguments = call.arguments();
        var written = arguments.stream().skip(1).map(site.binder()::value).toList();
        if (written.isEmpty() || written.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        var formats = written.stream().flatMap(Optional::stream).flatMap(this::forms).toList();
        var text = arguments.getFirst();
        var time = read("strptime", text, formats.getLast(), site); // fails if none fits
        for (String format : formats.subList(0, formats.size() - 1).reversed()) {
            time = Expr.call("__first_known", read("try_strptime", text, format, site), time);
        }
        return Optional.of(time);
    }

    /// `%.f` stands for a fraction or for none.
    private Stream<String> forms(String format) {
        String fraction = target.hasNanos() ? ".%n" : ".%f";
        var forms =
                format.contains("%.f")
                        ? List.of(format.replace("%.f", fraction), format.replace("%.f", ""))
                        : List.of(format);
        return forms.stream().map(each -> TimeFormatting.inDuckSpelling(each.replace("%:z", "%z")));
    }

    private Expr read(String function, Expr text, String format, Site site) {
        var call = Expr.call(function, text, Expr.ofText(format));
        return new Times(site).as(LocalTimes.returnsLocal(call, site).orElse(call), target);
    }
}
