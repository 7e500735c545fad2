package terrane.core.catalog;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.table.Table;
import terrane.core.table.TableName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tables and regions that were stored in another format, and keep their ids in a new catalog.
///
/// @param nextTable above the id of every table that the cluster ever had
/// @param regions in order of their ids
public record CatalogImport(
        ClusterId cluster,
        TableId nextTable,
        Duration longestLease,
        List<WalPartition> walPartitions,
        List<NodeRecord> nodes,
        List<Table> tables,
        List<Region> regions) {
    /// No process has this incarnation, because real ones are 128 random bits.
    public static final Incarnation NOBODY = new Incarnation(0, 0);

    /// @param peer that led the region last
    /// @param lastEpoch at least every epoch that the region ever had
    public record Region(RegionId id, WalPartition wal, PeerId peer, Epoch lastEpoch) {}

    /// A catalog of the current format level, in which no region has a leader that lives. Failovers
    /// choose the leaders when the cluster starts.
    ///
    /// @param options of the database `public`
    public Catalog toCatalog(SortedMap<String, String> options) {
        var catalog = new Catalog();
        catalog.formatLevel = FormatLevel.CURRENT;
        catalog.cluster = Optional.of(cluster);
        catalog.nextTable = nextTable;
        catalog.longestLease = longestLease;
        catalog.walPartitions = List.copyOf(walPartitions);
        nodes.forEach(node -> catalog.nodes.put(node.node().peer(), node.gone()));
        for (var region : regions) {
            var leadership =
                    new Leadership.Led(new Node(region.peer(), NOBODY), region.lastEpoch());
            catalog.regions.put(
                    region.id(),
                    new RegionRecord(
                            region.id(),
                            region.wal(),
                            leadership,
                            region.lastEpoch(),
                            Optional.empty(),
                            WalOffset.ZERO));
        }
        for (var table : tables) {
            put(catalog, new CatalogObject.Database(table.name().schema(), new TreeMap<>()));
            catalog.names.put(table.name(), table.id());
            catalog.touch(table, true);
        }
        put(catalog, new CatalogObject.Database(TableName.SCHEMA, options));
        return catalog;
    }

    private static void put(Catalog catalog, CatalogObject object) {
        catalog.version++;
        ObjectChanges.put(catalog, object, catalog.version);
    }
}
