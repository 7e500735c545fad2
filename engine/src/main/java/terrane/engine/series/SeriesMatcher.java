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

    @Override
    public int[] numbers(SeriesTable.View series, BitSet wanted) {
        int[][] codes = new int[tags.size()][];
        for (int tag = 0; tag < codes.length; tag++) {
            codes[tag] = codes(series, wanted, tag);
        }
        int[] numbers = new int[series.count()];
        byte[] key = new byte[Integer.BYTES * codes.length];
        for (int i = 0; i < numbers.length; i++) {
            if (!wanted.get(i)) {
                numbers[i] = -1;
            } else if (codes.length == 1) {
                numbers[i] = codes[0][i];
            } else {
                int at = 0;
                for (int[] tag : codes) {
                    key[at++] = (byte) tag[i];
                    key[at++] = (byte) (tag[i] >>> 8);
                    key[at++] = (byte) (tag[i] >>> 16);
                    key[at++] = (byte) (tag[i] >>> 24);
                }
                numbers[i] = groups.code(key, 0, key.length);
            }
        }
        return numbers;
    }

    /// For each wanted series the common code of its value, 0 for null.
    private int[] codes(SeriesTable.View series, BitSet wanted, int tag) {
        int[] codes = new int[series.count()];
        var own = series.tag(tags.get(tag).id());
        if (own.isPresent()) {
            int[] common = new int[own.get().valueCount() + 1];
            for (int i = wanted.nextSetBit(0); i >= 0; i = wanted.nextSetBit(i + 1)) {
                int code = own.get().codes()[i];
                if (code > 0 && common[code] == 0) {
                    byte[] value = own.get().value(code - 1);
                    common[code] = 1 + values[tag].code(value, 0, value.length);
                }
                codes[i] = common[code];
            }
        }
        return codes;
    }
}
