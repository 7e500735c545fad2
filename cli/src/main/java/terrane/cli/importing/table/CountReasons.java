package terrane.cli.importing.table;

import terrane.cli.importing.run.CountComparison.Reason;

import java.util.ArrayList;
import java.util.List;

/// Decides why a table rightly has more or fewer rows than the files. It explains no more than the
/// counts allow, so lost and doubled rows stay unexplained.
///
/// @param before the table's rows before this import, and those of other files since
/// @param earlier rows of the files that an earlier import had sent; `before` has what was kept
/// @param canReplace whether a row replaces one with the same tags and time
/// @param canExpire whether the table has a ttl
record CountReasons(long before, long earlier, boolean canReplace, boolean canExpire) {
    static final String BEFORE = "were there before";
    static final String EXPIRED =
            "are older than the table's ttl allows, or expire within a minute";
    static final String REPLACED = "were replaced by later rows with the same tags and time";

    /// Whether every new row was added and nothing else happened, so that the files need not be
    /// read again.
    boolean isPlain(long inSource, long inTable) {
        return inTable >= inSource && inTable == before + inSource - earlier;
    }

    /// @param inTable without rows that count as expired
    List<Reason> explain(RowCensus.Counts source, long inTable) {
        var reasons = new ArrayList<Reason>();
        reasons.add(new Reason(-source.expired(), EXPIRED));
        reasons.add(new Reason(-source.replaced(), REPLACED));
        long others = inTable - source.kept();
        if (earlier > 0) {
            long most = canReplace || canExpire ? before : Math.max(0, before - earlier);
            long least = canReplace || canExpire ? 0 : most;
            reasons.add(new Reason(Math.clamp(others, least, most), BEFORE));
            return reasons;
        }
        reasons.add(new Reason(before, BEFORE));
        long goneMax = canExpire ? before : canReplace ? Math.min(before, source.kept()) : 0;
        reasons.add(new Reason(-Math.clamp(before - others, 0, goneMax), gone()));
        return reasons;
    }

    private String gone() {
        var replaced = "of those were replaced by imported rows with the same tags and time";
        if (!canReplace) {
            return "of those have expired";
        }
        return canExpire ? replaced + ", or have expired" : replaced;
    }
}
