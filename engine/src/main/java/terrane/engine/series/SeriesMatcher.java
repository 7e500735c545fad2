package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.core.table.Column;
import terrane.core.tags.PackedDictionary;
import terrane.core.tags.ValuePacker;
import terrane.engine.memtable.SeriesTable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Gives the series of several sources common numbers: series with the same values of some tags get
/// the same one. Each distinct value is looked up once for each source.
public final class SeriesMatcher implements WantedSeries.CommonNumbers {
    /// With more values for each wanted series, an array for all costs more than it saves.
    private static final int REMEMBERED_VALUES_MAX = 64;

    private final List<Column> tags;
    private final PackedDictionary[] values;

    /// The codes of the values, four bytes for each tag. Not needed for one tag.
    private final Dictionary groups = new Dictionary();

    public SeriesMatcher(List<Column> tags) {
        this.tags = tags;
        this.values = new PackedDictionary[tags.size()];
        Arrays.setAll(values, _ -> new PackedDictionary(ValuePacker.QUERY_PLAIN_BYTES));
    }

    @Override
    public int count() {
        return tags.size() == 1 ? values[0].size() + 1 : groups.size();
    }

    /// The value that the series of a number have of a tag; null for null.
    byte @Nullable [] value(int number, int tag) {
        int code = number;
        if (tags.size() > 1) {
            byte[] key = groups.shared()[number];
            int at = Integer.BYTES * tag;
            code =
                    (key[at] & 0xFF)
                            | (key[at + 1] & 0xFF) << 8
                            | (key[at + 2] & 0xFF) << 16
                            | key[at + 3] << 24;
        }
        return code == 0 ? null : values[tag].values().get(code - 1);
    }

    /// @return for each series its common number; -1 if it is not wanted
    public int[] numbers(SeriesTable.View series, BitSet wanted) {
        int[] own = wanted.stream().toArray();
        int[] common = numbers(series, own);
        int[] numbers = new int[series.count()];
        Arrays.fill(numbers, -1);
        for (int i = 0; i < own.length; i++) {
            numbers[own[i]] = common[i];
        }
        return numbers;
    }

    @Override
    public int[] numbers(SeriesTable.View series, int[] wanted) {
        int[][] codes = new int[tags.size()][];
        for (int tag = 0; tag < codes.length; tag++) {
            codes[tag] = codes(series, wanted, tag);
        }
        if (codes.length == 1) {
            return codes[0];
        }
        int[] numbers = new int[wanted.length];
        byte[] key = new byte[Integer.BYTES * codes.length];
        for (int i = 0; i < numbers.length; i++) {
            int at = 0;
            for (int[] tag : codes) {
                key[at++] = (byte) tag[i];
                key[at++] = (byte) (tag[i] >>> 8);
                key[at++] = (byte) (tag[i] >>> 16);
                key[at++] = (byte) (tag[i] >>> 24);
            }
            numbers[i] = groups.code(key, 0, key.length);
        }
        return numbers;
    }

    /// For each wanted series the common code of its value, 0 for null.
    private int[] codes(SeriesTable.View series, int[] wanted, int tag) {
        int[] codes = new int[wanted.length];
        var own = series.tag(tags.get(tag).id()).orElse(null);
        if (own == null) {
            return codes;
        }
        boolean remembers = own.valueCount() / REMEMBERED_VALUES_MAX <= wanted.length;
        int[] common = new int[remembers ? own.valueCount() + 1 : 0];
        for (int i = 0; i < wanted.length; i++) {
            int code = own.codes()[wanted[i]];
            codes[i] = remembers ? common[code] : 0;
            if (code > 0 && codes[i] == 0) {
                byte[] value = own.value(code - 1);
                codes[i] = 1 + values[tag].code(value, 0, value.length);
                if (remembers) {
                    common[code] = codes[i];
                }
            }
        }
        return codes;
    }
}
