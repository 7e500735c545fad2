package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.Optional;

/// Reads the text among the arguments of any other function as a time, if the function takes no
/// text there.
final class TimeTextArguments {
    private TimeTextArguments() {}

    static Optional<Expr> apply(Expr call, Site site) {
        var arguments = new ArrayList<>(call.arguments());
        for (int i = 0; i < arguments.size(); i++) {
            var text = arguments.get(i);
            if (!TimeText.isMisread(text, site) || TimeText.tryRead(text, site).isEmpty()) {
                continue;
            }
            arguments.set(i, text.cast("VARCHAR"));
            boolean isText = site.binds(call.withArguments(arguments));
            arguments.set(i, new Times(site).instant(text));
            if (isText || !site.binds(call.withArguments(arguments))) {
                arguments.set(i, text);
            }
        }
        return arguments.equals(call.arguments())
                ? Optional.empty()
                : Optional.of(call.withArguments(arguments));
    }
}
