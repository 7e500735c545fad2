package terrane.query.sql.system.choice;

import terrane.core.table.TableName;

import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The names of views and logical tables, with their OIDs. These have no ids, so an OID is a hash
/// of the name. Among 25,000 names, one catalog in four has two equal hashes; the later name then
/// gets the next free number. Thread-safe.
public final class TableDirectory {
    /// Far above the ids of tables. All OIDs fit into a signed integer.
    private static final int FIRST_OID = 1 << 30;

    private final Numbered all;
    private final Predicate<TableName> isVisible;

    public record Listing(TableName name, long oid) {}

    /// @param names the views come first
    /// @param starts the first logical table of each database, and the end
    private record Numbered(List<TableName> names, int viewCount, int[] oids, int[] starts) {}

    /// Makes the name of a logical table when it is asked for.
    private static final class NameList<T> extends AbstractList<TableName> implements RandomAccess {
        private final List<TableName> views;
        private final List<T> logical;
        private final Function<T, TableName> name;

        NameList(List<TableName> views, List<T> logical, Function<T, TableName> name) {
            this.views = views;
            this.logical = logical;
            this.name = name;
        }

        @Override
        public TableName get(int place) {
            return place < views.size()
                    ? views.get(place)
                    : name.apply(logical.get(place - views.size()));
        }

        @Override
        public int size() {
            return views.size() + logical.size();
        }
    }

    private TableDirectory(Numbered all, Predicate<TableName> isVisible) {
        this.all = all;
        this.isVisible = isVisible;
    }

    /// @param logical in order. It is kept, and may be a million
    public static <T> TableDirectory of(
            List<TableName> views, List<T> logical, Function<T, TableName> name) {
        var names = new NameList<>(views, logical, name);
        int[] starts =
                IntStream.rangeClosed(views.size(), names.size())
                        .filter(at ->
                                at == views.size()
                                        || at == names.size()
                                        || !names.get(at)
                                                .schema()
                                                .equals(names.get(at - 1).schema()))
                        .toArray();
        return new TableDirectory(
                new Numbered(names, views.size(), oids(names), starts), _ -> true);
    }

    private static int[] oids(List<TableName> names) {
        int[] oids = names.stream().mapToInt(TableDirectory::hash).toArray();
        long[] sorted = new long[oids.length];
        Arrays.setAll(sorted, at -> ((long) oids[at] << Integer.SIZE) | at);
        Arrays.sort(sorted);
        int[] hashes =
                Arrays.stream(sorted).mapToInt(each -> (int) (each >> Integer.SIZE)).toArray();
        var given = new HashSet<Integer>();
        int free = 0;
        for (int i = 1; i < hashes.length; i++) {
            if (hashes[i] == hashes[i - 1]) {
                free = Math.max(free, hashes[i]);
                while (Arrays.binarySearch(hashes, free) >= 0 || !given.add(free)) {
                    free = free == Integer.MAX_VALUE ? FIRST_OID : free + 1;
                }
                oids[(int) sorted[i]] = free;
            }
        }
        return oids;
    }

    private static int hash(TableName name) {
        var sum = new CRC32C();
        sum.update(name.toString().getBytes(StandardCharsets.UTF_8));
        return FIRST_OID | (int) (sum.getValue() & Integer.MAX_VALUE);
    }

    /// With fewer names, and the same OIDs.
    public TableDirectory limitedTo(Predicate<TableName> names) {
        return new TableDirectory(all, isVisible.and(names));
    }

    public Stream<Listing> views(TableChoice choice) {
        return find(IntStream.range(0, all.viewCount), choice);
    }

    /// In order. Looks only at the names with a chosen database and prefix.
    public Stream<Listing> logicalTables(TableChoice choice) {
        var byDatabase = choice.only(TableChoice.InDatabases.class);
        var prefixes = choice.prefixes();
        var places =
                IntStream.range(0, all.starts.length - 1)
                        .filter(run -> byDatabase.has(all.names.get(all.starts[run]), 0))
                        .flatMap(run ->
                                startingWith(prefixes, all.starts[run], all.starts[run + 1]));
        return find(places, choice);
    }

    /// At least these places among those of one database.
    private IntStream startingWith(List<String> prefixes, int from, int to) {
        if (prefixes.size() > to - from || prefixes.contains("")) {
            return IntStream.range(from, to);
        }
        var names = all.names.subList(from, to);
        var places = new BitSet();
        for (var prefix : prefixes) {
            int found =
                    Collections.binarySearch(
                            names, TableName.of(names.getFirst().schema(), prefix));
            for (int at = found < 0 ? -found - 1 : found;
                    at < names.size() && names.get(at).table().startsWith(prefix);
                    at++) {
                places.set(at);
            }
        }
        return places.stream().map(at -> from + at);
    }

    private Stream<Listing> find(IntStream among, TableChoice choice) {
        var byOid = choice.only(TableChoice.WithOids.class);
        var unread = TableName.of("");
        int[] places =
                among.filter(at ->
                                byOid.has(unread, all.oids[at])
                                        && choice.has(all.names.get(at), all.oids[at]))
                        .toArray();
        return Arrays.stream(places)
                .mapToObj(at -> new Listing(all.names.get(at), all.oids[at]))
                .filter(each -> isVisible.test(each.name()));
    }
}
