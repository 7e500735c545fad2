package terrane.frontend.job.flow;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject.SourceOffset;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// What a run leaves to the next one. It is stored as offsets; those of regions that no table can
/// have hold the rest. Earlier releases and a restore drop these.
///
/// @param offsets of the regions that had rows: the sink has the results of all records below
/// @param definitions a hash of the tables, columns and views that the run has used
/// @param hasLostRows whether rows of the query have overwritten each other in the sink
record FlowCheckpoint(
        Map<RegionId, WalOffset> offsets, OptionalLong definitions, boolean hasLostRows) {
    private static final RegionId DEFINITIONS = new RegionId(0);
    private static final RegionId LOST_ROWS = new RegionId(1);

    static FlowCheckpoint decode(List<SourceOffset> stored) {
        var offsets = new TreeMap<RegionId, WalOffset>();
        stored.forEach(each -> offsets.put(each.region(), each.offset()));
        var definitions = offsets.remove(DEFINITIONS);
        boolean hasLostRows = offsets.remove(LOST_ROWS) != null;
        return new FlowCheckpoint(
                offsets,
                definitions == null ? OptionalLong.empty() : OptionalLong.of(definitions.value()),
                hasLostRows);
    }

    List<SourceOffset> encode() {
        var stored = new ArrayList<SourceOffset>();
        offsets.forEach((region, offset) -> stored.add(new SourceOffset(region, offset)));
        definitions.ifPresent(
                hash -> stored.add(new SourceOffset(DEFINITIONS, new WalOffset(hash))));
        if (hasLostRows) {
            stored.add(new SourceOffset(LOST_ROWS, WalOffset.ZERO));
        }
        return stored;
    }

    /// Whether a run with these definitions may rely on the results before.
    boolean holdsFor(long hash) {
        return definitions.isPresent() ? definitions.getAsLong() == hash : !offsets.isEmpty();
    }
}
