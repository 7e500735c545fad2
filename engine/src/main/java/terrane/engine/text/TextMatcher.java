package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.core.scan.RowExpr;
import terrane.core.scan.Words;
import terrane.core.table.MetricTables;
import terrane.core.tags.TestedTexts;
import terrane.core.tags.TextRanges;
import terrane.engine.page.PlainTexts;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Tests texts in UTF-8 as a [RowExpr.TextTest] says.
public final class TextMatcher {
    /// So many patterns are tried one after the other.
    private static final int TRIED_MAX = 8;

    private TextMatcher() {}

    /// @return gives 1 for a text that passes, and else 0
    public static TextFunction of(RowExpr.TextTest test) {
        var texts =
                test.texts().stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
        if (texts.size() == 1) {
            return of(test.relation(), texts.getFirst());
        }
        if (test.relation() == RowExpr.TextRelation.EQUAL && !texts.isEmpty()) {
            var all = new Dictionary();
            texts.forEach(text -> all.code(text, 0, text.length));
            return new Equality(
                    (bytes, from, to) -> all.find(bytes, from, to - from) >= 0 ? 1 : 0,
                    TextFilter.Probe.ofValues(texts));
        }
        if (test.relation() == RowExpr.TextRelation.LIKE && texts.size() > TRIED_MAX) {
            return ofManyPatterns(test.texts());
        }
        var tests = texts.stream().map(text -> of(test.relation(), text)).toList();
        return new AnyOf(tests, TextFilter.Probe.ofAny(tests));
    }

    /// One search takes the place of all patterns that are a text or its beginning.
    private static TextFunction ofManyPatterns(List<String> patterns) {
        var ranges =
                TextRanges.union(
                        patterns.stream().filter(TestedTexts::isExact).map(TestedTexts::ofPattern));
        var tests = new ArrayList<TextFunction>();
        if (ranges.count() > 0) {
            tests.add((bytes, from, to) -> ranges.contains(bytes, from, to) ? 1 : 0);
        }
        patterns.stream()
                .filter(pattern -> !TestedTexts.isExact(pattern))
                .map(pattern -> pattern.getBytes(StandardCharsets.UTF_8))
                .forEach(pattern -> tests.add(of(RowExpr.TextRelation.LIKE, pattern)));
        return new AnyOf(tests, TextFilter.Probe.ofAny(tests));
    }

    /// The same for the value of a label.
    public static TextFunction of(RowExpr.LabelTest test) {
        return of(new RowExpr.TextTest(MetricTables.LABELS_COLUMN, test.relation(), test.texts()));
    }

    private static TextFunction of(RowExpr.TextRelation relation, byte[] text) {
        int length = text.length;
        return switch (relation) {
            case EQUAL ->
                    new Equality(
                            (bytes, from, to) ->
                                    Arrays.equals(bytes, from, to, text, 0, length) ? 1 : 0,
                            TextFilter.Probe.ofValues(List.of(text)));
            case LESS ->
                    (bytes, from, to) ->
                            Arrays.compareUnsigned(bytes, from, to, text, 0, length) < 0 ? 1 : 0;
            case GREATER ->
                    (bytes, from, to) ->
                            Arrays.compareUnsigned(bytes, from, to, text, 0, length) > 0 ? 1 : 0;
            case HAS_TERM -> length == 0 ? of(RowExpr.TextRelation.EQUAL, text) : new HasTerm(text);
            case LIKE -> new LikePattern(text, /* lowers= */ false);
            case LOWER_LIKE -> new LikePattern(text, /* lowers= */ true);
        };
    }

    private record Equality(TextFunction test, TextFilter.@Nullable Probe probe)
            implements TextFunction {
        @Override
        public long apply(byte[] bytes, int from, int to) {
            return test.apply(bytes, from, to);
        }
    }

    private record AnyOf(List<TextFunction> tests, TextFilter.@Nullable Probe probe)
            implements TextFunction {
        @Override
        public long apply(byte[] bytes, int from, int to) {
            for (var test : tests) {
                if (test.apply(bytes, from, to) == 1) {
                    return 1;
                }
            }
            return 0;
        }

        @Override
        public void applyAll(PlainTexts page, int firstRow, long[] rows, int count) {
            long[] passed = new long[count];
            long[] next = new long[count];
            for (var test : tests) {
                for (int i = 0; i < count; i++) {
                    next[i] = rows[i] - passed[i];
                }
                test.applyAll(page, firstRow, next, count);
                for (int i = 0; i < count; i++) {
                    passed[i] |= next[i];
                }
            }
            System.arraycopy(passed, 0, rows, 0, count);
        }
    }

    private static final class HasTerm implements TextFunction {
        private final ByteSearch search;
        private final TextFunction exact;
        private final TextFilter.@Nullable Probe probe;

        /// @param term not empty
        HasTerm(byte[] term) {
            this.search = new ByteSearch(term, /* lowers= */ false);
            this.exact = TextFunction.of(text -> Words.hasTerm(text, term) ? 1 : 0);
            this.probe = TextFilter.Probe.ofLiterals(List.of(term), List.of(term));
        }

        @Override
        public TextFilter.@Nullable Probe probe() {
            return probe;
        }

        @Override
        public long apply(byte[] bytes, int from, int to) {
            return exact.apply(bytes, from, to);
        }

        @Override
        public void applyAll(PlainTexts page, int firstRow, long[] rows, int count) {
            if (search.narrow(page, firstRow, rows, count) > 0) {
                exact.applyAll(page, firstRow, rows, count);
            }
        }
    }
}
