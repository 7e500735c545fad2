package terrane.engine.manifest;

import terrane.core.Epoch;
import terrane.core.IntegerParser;
import terrane.core.Invariant;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.engine.storage.ObjectStore;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names the objects of one region:
///
///     regions/<table id>/<region id>/manifest/<version, 20 digits>
///     regions/<table id>/<region id>/data/<epoch>-<nonce, 16 hexadecimal digits>.parquet
public record RegionPaths(RegionId region) {
    private static final String REGIONS = "regions/";
    private static final String DATA = "data/";
    private static final String SUFFIX = ".parquet";
    private static final int NONCE_DIGITS = 16;
    private static final Pattern REGION = Pattern.compile(REGIONS + "[0-9]{1,10}/([0-9]{1,20})/");
    private static final Pattern VERSION = Pattern.compile("[0-9]{20}");
    private static final Pattern DATA_FILE =
            Pattern.compile("data/([0-9]{1,18})-[0-9a-f]{16}\\.parquet");

    /// The prefix of all names, with a slash at its end.
    public String folder() {
        return REGIONS + region.table() + "/" + region + "/";
    }

    /// Finds the regions that have objects in a store, in order of their ids.
    public static List<RegionId> findAll(ObjectStore store) throws InterruptedException {
        // In this order, because a bundle is deleted once its regions have folders.
        var regions = new TreeSet<>(ManifestBundle.regions(store));
        regions.addAll(findBelow(store, REGIONS));
        return List.copyOf(regions);
    }

    /// The regions of one table that have a folder, in order of their ids.
    public static List<RegionId> findAll(ObjectStore store, TableId table)
            throws InterruptedException {
        return findBelow(store, REGIONS + table + "/");
    }

    private static List<RegionId> findBelow(ObjectStore store, String prefix)
            throws InterruptedException {
        return store.list(prefix).stream()
                .map(object -> REGION.matcher(object.name()))
                .filter(Matcher::lookingAt)
                .map(matcher -> IntegerParser.find(matcher.group(1), IntegerParser.UNSIGNED))
                .flatMapToLong(OptionalLong::stream)
                .distinct()
                .mapToObj(RegionId::new)
                .sorted()
                .toList();
    }

    /// Names a new data file, for [Manifest.DataFile#name]. The name is unique: the epoch tells it
    /// from files of other leaders, the nonce from other files of this one.
    public static String newFile(Epoch epoch, long nonce) {
        return DATA + epoch + "-" + HexFormat.of().toHexDigits(nonce) + SUFFIX;
    }

    /// Writes a name of [#newFile] in ten bytes or little more.
    static void encodeFile(ByteWriter out, String fileName) {
        int dash = fileName.indexOf('-');
        boolean isNewFile =
                fileName.startsWith(DATA)
                        && fileName.endsWith(SUFFIX)
                        && fileName.length() - dash == 1 + NONCE_DIGITS + SUFFIX.length();
        Invariant.check(isNewFile, "not a data file: %s", fileName);
        var epoch = new Epoch(Long.parseLong(fileName, DATA.length(), dash, 10));
        CoreTypeCodec.epoch(out, epoch);
        out.i64(HexFormat.fromHexDigitsToLong(fileName, dash + 1, dash + 1 + NONCE_DIGITS));
    }

    static String decodeFile(ByteReader in) {
        return newFile(CoreTypeCodec.epoch(in), in.i64());
    }

    public String object(Manifest.DataFile file) {
        return file.inheritance()
                .map(from -> new RegionPaths(from.folder()))
                .orElse(this)
                .object(file.name());
    }

    /// @param fileName as in [Manifest.DataFile#name]
    public String object(String fileName) {
        return folder() + fileName;
    }

    String manifestFolder() {
        return folder() + "manifest/";
    }

    String manifest(long version) {
        return manifest(folder(), version);
    }

    /// @param folder of a region, or one with the same content
    public static String manifest(String folder, long version) {
        return folder + "manifest/%020d".formatted(version);
    }

    /// @param fileName as [#newFile] makes it
    static long nonceOf(String fileName) {
        int dash = fileName.indexOf('-');
        return HexFormat.fromHexDigitsToLong(fileName, dash + 1, dash + 1 + NONCE_DIGITS);
    }

    /// The prefix of the names of all data files, with a slash at its end.
    public String dataFolder() {
        return folder() + DATA;
    }

    /// @return the version that an object contains; empty if it is not a manifest
    OptionalLong versionOf(String objectName) {
        if (!objectName.startsWith(manifestFolder())) {
            return OptionalLong.empty();
        }
        String number = objectName.substring(manifestFolder().length());
        if (!VERSION.matcher(number).matches()) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseLong(number));
        } catch (NumberFormatException e) {
            return OptionalLong.empty(); // above 2^63, so it is not a version
        }
    }

    /// @return the epoch under which a data file was written; empty if it is not a data file
    static Optional<Epoch> epochOf(String fileName) {
        var matcher = DATA_FILE.matcher(fileName);
        return matcher.matches()
                ? Optional.of(new Epoch(Long.parseLong(matcher.group(1))))
                : Optional.empty();
    }

    /// Deletes all objects of a dropped region. Deletes the manifests last, so that after a crash
    /// they still describe the remaining files. Safe to repeat. Region ids are never reused, so no
    /// node will create these versions again.
    public void deleteAll(ObjectStore store) throws InterruptedException {
        store.deleteAll(
                store.list(dataFolder()).stream().map(ObjectStore.ObjectInfo::name).toList());
        var rest = store.list(folder()).stream().map(ObjectStore.ObjectInfo::name).toList();
        // An older version must not become the latest.
        var latest =
                rest.reversed().stream()
                        .filter(name -> versionOf(name).isPresent())
                        .limit(1)
                        .toList();
        store.deleteAll(rest.stream().filter(name -> !latest.contains(name)).toList());
        store.deleteAll(latest);
    }
}
