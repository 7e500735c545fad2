package terrane.query.promql.select;

import java.util.List;

/// What [RegexReader] knows of a regular expression.
sealed interface RegexTree {
    record Text(String text) implements RegexTree {}

    record Sequence(List<RegexTree> parts) implements RegexTree {}

    record Choice(List<RegexTree> branches) implements RegexTree {}

    /// `.*`
    record AnyText() implements RegexTree {}

    /// Some texts, of which nothing is known.
    record Unknown() implements RegexTree {}
}
