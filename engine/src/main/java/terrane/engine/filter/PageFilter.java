package terrane.engine.filter;

import terrane.engine.mask.Masks;
import terrane.engine.page.ValuePage;
import terrane.engine.series.SourcePages;

import java.io.IOException;
import java.util.Arrays;

/// Finds the rows of a page in which a condition is true. Only the leaves are negated, so it need
/// not tell false from null. Not thread-safe.
public abstract sealed class PageFilter {
    private long[] mask = new long[0];

    /// @return a bit for each of some rows of one page; changes with the next call
    public final long[] find(SourcePages pages, int from, int to) throws IOException {
        if (mask.length < ValuePage.maskWords(to - from)) {
            mask = new long[2 * ValuePage.maskWords(to - from)];
        }
        write(pages, from, to, mask);
        return mask;
    }

    abstract void write(SourcePages pages, int from, int to, long[] into) throws IOException;

    /// A field is null, or else it is not.
    static final class Presence extends PageFilter {
        private final int place;
        private final boolean wantsNull;

        Presence(int place, boolean wantsNull) {
            this.place = place;
            this.wantsNull = wantsNull;
        }

        @Override
        void write(SourcePages pages, int from, int to, long[] into) throws IOException {
            var page = pages.page(place, from);
            if (page == null) {
                Arrays.fill(into, 0, Masks.words(to - from), 0);
            } else {
                page.findValues(from, to, into);
            }
            if (wantsNull) {
                Masks.not(into, into, to - from);
            }
        }
    }

    /// A field has a value within a range, or else one outside of it.
    static final class Range extends PageFilter {
        private final int place;
        private final long least;
        private final long most;
        private final boolean wantsOutside;
        private final Presence present;

        /// @param least of doubles a [ValuePage#sortKey], as is `most`
        Range(int place, long least, long most, boolean wantsOutside) {
            this.place = place;
            this.least = least;
            this.most = most;
            this.wantsOutside = wantsOutside;
            this.present = new Presence(place, false);
        }

        @Override
        void write(SourcePages pages, int from, int to, long[] into) throws IOException {
            var page = pages.page(place, from);
            if (page != null) {
                page.findBetween(from, to, least, most, into);
            }
            if (wantsOutside) {
                Masks.not(into, into, to - from);
            }
            if (page == null || page.hasNulls()) {
                Masks.and(into, present.find(pages, from, to), into, to - from);
            }
        }
    }

    /// AND, or else OR. If the first decides for all rows, the pages of the second are not read.
    static final class Junction extends PageFilter {
        private final boolean isAnd;
        private final PageFilter first;
        private final PageFilter second;

        Junction(boolean isAnd, PageFilter first, PageFilter second) {
            this.isAnd = isAnd;
            this.first = first;
            this.second = second;
        }

        @Override
        void write(SourcePages pages, int from, int to, long[] into) throws IOException {
            int rows = to - from;
            first.write(pages, from, to, into);
            if (isAnd && Masks.firstSet(into, 0, rows) < rows) {
                Masks.and(into, second.find(pages, from, to), into, rows);
            } else if (!isAnd && Masks.firstClear(into, 0, rows) < rows) {
                Masks.or(into, second.find(pages, from, to), into, rows);
            }
        }
    }
}
