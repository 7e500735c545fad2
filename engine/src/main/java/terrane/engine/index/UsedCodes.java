package terrane.engine.index;

import java.util.Arrays;

/// Numbers anew the values that some series have of a tag, and leaves out all others.
public final class UsedCodes {
    /// With so many codes for each series, it is faster to sort those that are used.
    private static final int SPARSE = 16;

    private UsedCodes() {}

    /// @param codes for each series 0 for null, otherwise 1 more than the code of its value; are
    ///   replaced by the new ones
    /// @return by the new code of each value its old one, ascending
    public static int[] renumber(int[] codes) {
        int greatest = 0;
        for (int code : codes) {
            greatest = Math.max(greatest, code);
        }
        return greatest / SPARSE < codes.length ? byTable(codes, greatest) : bySorting(codes);
    }

    private static int[] byTable(int[] codes, int greatest) {
        int[] newCodes = new int[greatest + 1];
        for (int code : codes) {
            newCodes[code] = 1;
        }
        newCodes[0] = 0;
        int[] used = new int[Math.min(greatest, codes.length)];
        int count = 0;
        for (int code = 1; code <= greatest; code++) {
            if (newCodes[code] != 0) {
                used[count++] = code - 1;
                newCodes[code] = count;
            }
        }
        Arrays.setAll(codes, series -> newCodes[codes[series]]);
        return Arrays.copyOf(used, count);
    }

    private static int[] bySorting(int[] codes) {
        int[] used = codes.clone();
        Arrays.sort(used);
        int count = 0;
        for (int code : used) {
            if (code > 0 && (count == 0 || used[count - 1] != code)) {
                used[count++] = code;
            }
        }
        int place = 0;
        for (int series = 0; series < codes.length; series++) {
            int code = codes[series];
            if (code > 0) {
                // Mostly the same value as before, or the next one.
                place += used[place] < code && place + 1 < count ? 1 : 0;
                place = used[place] == code ? place : Arrays.binarySearch(used, 0, count, code);
                codes[series] = place + 1;
            }
        }
        int[] old = new int[count];
        Arrays.setAll(old, i -> used[i] - 1);
        return old;
    }
}
