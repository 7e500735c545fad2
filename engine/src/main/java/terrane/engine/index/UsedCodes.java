package terrane.engine.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.IntFunction;

/// Numbers anew the values that some series have of a tag, and leaves out all others.
public final class UsedCodes {
    /// With so many codes for each series, it is faster to sort those that are used.
    private static final int SPARSE = 16;

    private UsedCodes() {}

    /// @param codes for each series 0 for null, otherwise 1 more than the code of its value; are
    ///   replaced by the new ones
    /// @param valueOf is asked once for each code that is used, in ascending order
    /// @return the values by their new codes
    public static byte[][] renumber(int[] codes, IntFunction<byte[]> valueOf) {
        int greatest = 0;
        for (int code : codes) {
            greatest = Math.max(greatest, code);
        }
        return greatest / SPARSE < codes.length
                ? byTable(codes, greatest, valueOf)
                : bySorting(codes, valueOf);
    }

    private static byte[][] byTable(int[] codes, int greatest, IntFunction<byte[]> valueOf) {
        int[] newCodes = new int[greatest + 1];
        for (int code : codes) {
            newCodes[code] = 1;
        }
        newCodes[0] = 0;
        var values = new ArrayList<byte[]>();
        for (int code = 1; code <= greatest; code++) {
            if (newCodes[code] != 0) {
                values.add(valueOf.apply(code - 1));
                newCodes[code] = values.size();
            }
        }
        Arrays.setAll(codes, series -> newCodes[codes[series]]);
        return values.toArray(byte[][]::new);
    }

    private static byte[][] bySorting(int[] codes, IntFunction<byte[]> valueOf) {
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
        byte[][] values = new byte[count][];
        Arrays.setAll(values, i -> valueOf.apply(used[i] - 1));
        return values;
    }
}
