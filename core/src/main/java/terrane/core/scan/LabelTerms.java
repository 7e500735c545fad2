package terrane.core.scan;

import terrane.core.table.MetricTables;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Says "this label has one of these values" as a search for terms such as `"job":"node"` in the
/// tag `__labels` of a physical table. A datanode of any release finds the right series by that,
/// and one with an index of labels recognizes it.
public final class LabelTerms {
    /// Only texts that JSON has as they are. A name that is a comma or colon could also be found
    /// between two other texts.
    private static final Pattern TERM =
            Pattern.compile("\"(?![,:]\")([^\"\\\\\\x00-\\x1f]++)\":\"([^\"\\\\\\x00-\\x1f]++)\"");

    private LabelTerms() {}

    /// @return empty if a text needs escapes, or is empty
    public static Optional<Predicate> predicate(String label, List<String> values) {
        var terms = values.stream().map(value -> '"' + label + "\":\"" + value + '"').toList();
        return Optional.<Predicate>of(new Predicate.HasTerm(MetricTables.LABELS_COLUMN, terms))
                .filter(predicate -> condition(predicate).isPresent());
    }

    /// The reverse of [#predicate].
    ///
    /// @param predicate on the tag `__labels`
    public static Optional<SeriesChoice.Condition> condition(Predicate predicate) {
        if (!(predicate instanceof Predicate.HasTerm(int _, var terms)) || terms.isEmpty()) {
            return Optional.empty();
        }
        var label = "";
        var values = new ArrayList<String>();
        for (var term : terms) {
            var parts = TERM.matcher(term);
            if (!parts.matches() || !(label.isEmpty() || label.equals(parts.group(1)))) {
                return Optional.empty();
            }
            label = parts.group(1);
            values.add(parts.group(2));
        }
        return Optional.of(
                new SeriesChoice.Condition(label, new SeriesChoice.Listed(values), false));
    }
}
