package terrane.query.sql.pass;

import java.util.ArrayList;
import java.util.List;

/// The groups whose hashes lie from `first` to `last`.
public record GroupPass(int first, int last) {
    /// How many hashes there are. With a prime they tell nothing of the bits that DuckDB uses.
    public static final int HASHES = 4_093;

    /// Joins neighbouring hashes as long as they fit. One that does not is a pass by itself.
    ///
    /// @param bytes by hash; 0 for one without rows
    /// @param from the least hash that needs a pass
    public static List<GroupPass> divide(long[] bytes, int from, long bytesMax) {
        var passes = new ArrayList<GroupPass>();
        long held = 0;
        for (int hash = from; hash < bytes.length; hash++) {
            if (bytes[hash] > 0) {
                boolean fits = held > 0 && held + bytes[hash] <= bytesMax;
                passes.add(new GroupPass(fits ? passes.removeLast().first() : hash, hash));
                held = fits ? held + bytes[hash] : bytes[hash];
            }
        }
        return passes;
    }
}
