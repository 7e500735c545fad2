package terrane.engine.manifest;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// One object with version 1 of the manifests of many new regions: `first-manifests/<lowest region
/// id>-<highest region id>-<nonce>`, each of 16 hexadecimal digits. The ids tell which regions a
/// damaged object concerns, so that it keeps no others from opening.
public record ManifestBundle(RegionId lowest, RegionId highest, long nonce) {
    public static final String FOLDER = "first-manifests/";

    private static final Pattern NAME =
            Pattern.compile(FOLDER + "([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{16})");

    /// The bundles of a store, each with the time of its creation.
    static Map<ManifestBundle, Instant> list(ObjectStore store) throws InterruptedException {
        var bundles = new LinkedHashMap<ManifestBundle, Instant>();
        for (var object : store.list(FOLDER)) {
            var name = NAME.matcher(object.name());
            if (name.matches()) {
                bundles.put(
                        new ManifestBundle(
                                new RegionId(HexFormat.fromHexDigitsToLong(name.group(1))),
                                new RegionId(HexFormat.fromHexDigitsToLong(name.group(2))),
                                HexFormat.fromHexDigitsToLong(name.group(3))),
                        object.modified());
            }
        }
        return bundles;
    }

    /// The regions of all bundles; of a damaged one, the two that its name tells.
    static List<RegionId> regions(ObjectStore store) throws InterruptedException {
        var regions = new ArrayList<RegionId>();
        for (var bundle : list(store).keySet()) {
            try {
                regions.addAll(bundle.read(store).keySet());
            } catch (TerraneException.Corrupt e) {
                regions.addAll(List.of(bundle.lowest, bundle.highest));
            }
        }
        return regions;
    }

    String name() {
        return "%s%016x-%016x-%016x".formatted(FOLDER, lowest.value(), highest.value(), nonce);
    }

    boolean canHave(RegionId region) {
        return lowest.compareTo(region) <= 0 && region.compareTo(highest) <= 0;
    }

    /// @return empty if the bundle was unpacked and deleted
    /// @throws TerraneException.Corrupt if it is damaged
    SortedMap<RegionId, Manifest> read(ObjectStore store) throws InterruptedException {
        var bytes = store.read(name());
        try {
            return byRegion(bytes.map(ManifestBundleCodec::decode).orElse(List.of()));
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_MANIFEST,
                    ("the first manifests of new regions cannot be read; restore the object, or"
                         + " delete it to give up their rows: object=%s regions=%s..%s: %s")
                            .formatted(name(), lowest, highest, e.text()),
                    e);
        }
    }

    static SortedMap<RegionId, Manifest> byRegion(List<Manifest> manifests) {
        var sorted = new TreeMap<RegionId, Manifest>();
        manifests.forEach(manifest -> sorted.put(manifest.region(), manifest));
        return sorted;
    }
}
