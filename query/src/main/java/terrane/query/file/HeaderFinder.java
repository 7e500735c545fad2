package terrane.query.file;

import terrane.core.TerraneException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Finds the delimiter and the header in the first lines of a file.
///
/// The header is the first line with the most names of the table's columns. If no line has one, it
/// is the first well-filled line that is as wide as most others. Values decide nothing else.
final class HeaderFinder {
    /// Titles and details of an export are shorter.
    private static final int LINES_MAX = 60;

    private static final List<String> DELIMITERS = List.of(",", ";", "\t", "|");

    /// Excel's way to name the delimiter.
    private static final Pattern SEP_LINE =
            Pattern.compile("(?i)\"?sep=([^\r\n])\"?[,; \t]*(?:[\r\n]|$)");

    /// @param linesBefore to skip before the header, or before the first row if there is none
    /// @param titleLines those of them that say something
    record Layout(String delimiter, int linesBefore, int titleLines) {}

    /// The record that begins in a line, if fields have this delimiter.
    private record Candidate(String delimiter, int line, List<String> fields) {
        long filled() {
            return fields.stream().filter(field -> !field.isBlank()).count();
        }
    }

    private final byte[] head;
    private final FileFormat format;
    private final FileOptions options;

    private HeaderFinder(byte[] head, FileFormat format, FileOptions options) {
        this.head = head;
        this.format = format;
        this.options = options;
    }

    /// @param expected the names of the table's columns; empty if there is no table
    static Layout find(byte[] head, FileFormat format, FileOptions options, List<String> expected)
            throws IOException {
        return new HeaderFinder(head, format, options).find(expected);
    }

    private Layout find(List<String> expected) throws IOException {
        var named =
                SEP_LINE.matcher(
                        new String(head, 0, Math.min(head.length, 1024), StandardCharsets.UTF_8));
        int first = named.lookingAt() ? 1 : 0;
        var delimiters =
                options.text(FileOption.DELIMITER)
                        .or(() -> first == 1 ? Optional.of(named.group(1)) : Optional.empty())
                        .map(List::of)
                        .orElse(
                                format == FileFormat.TSV
                                        ? List.of("\t", ",", ";", "|")
                                        : DELIMITERS);
        var candidates = new ArrayList<Candidate>();
        for (var delimiter : delimiters) {
            candidates.addAll(candidates(delimiter, first));
        }
        candidates.sort(Comparator.comparingInt(Candidate::line));
        if (candidates.isEmpty()) {
            return new Layout(delimiters.getFirst(), first, 0);
        }
        boolean hasHeader = options.hasHeader(format);
        var found =
                (hasHeader ? byNames(candidates, expected) : byWidth(candidates, expected.size()))
                        .orElseGet(() -> byShape(candidates, delimiters));
        if (!hasHeader || options.has(FileOption.SKIP_LINES)) {
            return new Layout(found.delimiter(), first, 0);
        }
        long titles =
                candidates.stream()
                        .filter(each ->
                                each.delimiter().equals(found.delimiter())
                                        && each.line() < found.line())
                        .count();
        return new Layout(found.delimiter(), found.line(), (int) titles);
    }

    /// Begins anew in each line, because a title may have any quotes.
    private List<Candidate> candidates(String delimiter, int first) throws IOException {
        var syntax = FieldSyntax.of(format, delimiter, options);
        var found = new ArrayList<Candidate>();
        var record = new FileRecord();
        var lines = new FieldScanner(head, syntax);
        lines.skipLines(first);
        for (int line = first; line < LINES_MAX; line++) {
            var scanner = lines.fork();
            lines.skipLines(1);
            try {
                if (!scanner.next(record)) {
                    break;
                }
            } catch (TerraneException.Rejected e) {
                continue; // no header begins here
            }
            var fields = IntStream.range(0, record.size()).mapToObj(record::string).toList();
            var candidate = new Candidate(delimiter, line, fields);
            if (candidate.filled() > 0) {
                found.add(candidate);
            }
        }
        return found;
    }

    private static Optional<Candidate> byNames(List<Candidate> candidates, List<String> expected) {
        Set<String> keys =
                expected.stream().map(ColumnMatcher::looseKey).collect(Collectors.toSet());
        Optional<Candidate> best = Optional.empty();
        long most = 0;
        for (var candidate : candidates) {
            long known =
                    candidate.fields().stream()
                            .map(ColumnMatcher::looseKey)
                            .filter(keys::contains)
                            .distinct()
                            .count();
            if (known > most) {
                most = known;
                best = Optional.of(candidate);
            }
            // A row of values may happen to have more names than the header above it.
            if (most > 1 && known == candidate.filled() && known == most) {
                break;
            }
        }
        return best;
    }

    private static Optional<Candidate> byWidth(List<Candidate> candidates, int width) {
        int first = candidates.getFirst().line();
        return candidates.stream()
                .filter(each -> each.line() == first && each.fields().size() == width)
                .findFirst();
    }

    private static Candidate byShape(List<Candidate> candidates, List<String> delimiters) {
        var best = candidates.getFirst();
        int most = 0;
        for (var delimiter : delimiters) {
            var byWidth =
                    candidates.stream()
                            .filter(each ->
                                    each.delimiter().equals(delimiter) && each.fields().size() > 1)
                            .collect(Collectors.groupingBy(each -> each.fields().size()));
            for (var alike : byWidth.values()) {
                var header =
                        alike.stream()
                                .filter(each -> 2 * each.filled() > each.fields().size())
                                .findFirst()
                                .orElse(alike.getFirst());
                int count = alike.size() - alike.indexOf(header);
                if (count > most
                        || (count == most && header.fields().size() > best.fields().size())) {
                    most = count;
                    best = header;
                }
            }
        }
        return above(best, candidates);
    }

    /// A line with a digit at the beginning of a field is rather a row of values. The header is
    /// above it then, even if it has another width: the rows are refused for that.
    private static Candidate above(Candidate found, List<Candidate> candidates) {
        if (found.fields().stream().noneMatch(field -> field.matches("(?s)\\s*-?[0-9].*"))) {
            return found;
        }
        return candidates.stream()
                .filter(each ->
                        each.delimiter().equals(found.delimiter())
                                && each.line() < found.line()
                                && each.filled() > 1)
                .findFirst()
                .orElse(found);
    }
}
