package terrane.core.rank;

import terrane.core.scan.PieceRequest.Partial;
import terrane.core.scan.RowExpr;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/// What the frontend adds to the value of a [PieceRequest.Reduction#RANKS].
///
/// @param search comes back with the counts
/// @param windows by the hash of a group, the first and the last key of each range in which a
///   wanted rank is expected; ascending and apart
public record RankRequest(long search, Map<Long, long[]> windows) {
    public Partial addTo(Partial partial) {
        var operands =
                new ArrayList<>(
                        List.of(partial.operands().getFirst(), new RowExpr.WholeValue(search)));
        windows.forEach((group, keys) -> {
            for (int at = 0; at < keys.length; at += 2) {
                operands.add(new RowExpr.WholeValue(group));
                operands.add(new RowExpr.WholeValue(keys[at]));
                operands.add(new RowExpr.WholeValue(keys[at + 1]));
            }
        });
        return new Partial(partial.reduction(), operands);
    }

    /// @return empty if the operands are not those of [#addTo]
    public static Optional<RankRequest> of(Partial partial) {
        var operands = partial.operands();
        if (operands.size() % 3 != 2
                || !operands.stream().skip(1).allMatch(RowExpr.WholeValue.class::isInstance)) {
            return Optional.empty();
        }
        long[] numbers =
                operands.stream()
                        .skip(1)
                        .mapToLong(each -> ((RowExpr.WholeValue) each).value())
                        .toArray();
        var windows = new LinkedHashMap<Long, long[]>();
        for (int from = 1, to = 1; from < numbers.length; from = to) {
            var keys = LongStream.builder();
            for (; to < numbers.length && numbers[to] == numbers[from]; to += 3) {
                keys.add(numbers[to + 1]).add(numbers[to + 2]);
            }
            windows.put(numbers[from], keys.build().toArray());
        }
        return Optional.of(new RankRequest(numbers[0], windows));
    }
}
