package terrane.query.plan;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;

import java.util.Arrays;

/// Why pieces were given up, where that decides how the statement goes on. A region names its
/// reason only by a text, so those of regions must stay as released.
public enum PieceRefusal {
    MANY_BUCKETS(WindowBuckets.MANY),
    MANY_LAST_ROWS(LastRowPiece.MANY),
    MANY_GROUPS(PieceRequest.tooMany("groups")),
    MANY_TIES(PieceRequest.tooMany("rows with equal keys")),
    LARGE_PARTITIONS(PieceRequest.tooMany(Windows.PARTITION_ROWS)),
    /// The frontend may find this too.
    MANY_ROWS(PieceRequest.MANY_ROWS),

    // The frontend finds these itself.
    SEVERAL_REGIONS("a partition of a window may lie in several regions"),
    /// The same for windows with labels.
    SEVERAL_SERIES("a partition of a window may have several series"),
    UNFIT_LOOKUP("a joined relation has too many keys for a lookup, or two values for one"),

    /// Any other failure.
    OTHER("");

    private final String text;

    PieceRefusal(String text) {
        this.text = text;
    }

    public static PieceRefusal of(TerraneException failure) {
        return Arrays.stream(values())
                .filter(each -> each.text.equals(failure.text()))
                .findFirst()
                .orElse(OTHER);
    }

    public String text() {
        return text;
    }

    public TerraneException.Rejected exception(@Nullable Throwable cause) {
        return new TerraneException.Rejected(ErrorCode.UNSUPPORTED, text, cause);
    }
}
