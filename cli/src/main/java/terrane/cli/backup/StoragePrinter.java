package terrane.cli.backup;

import terrane.cli.command.ProcedurePrinter;
import terrane.cli.output.SqlResultPrinter;
import terrane.cli.output.TextTable;
import terrane.cli.output.TextTable.Align;
import terrane.core.RegionId;
import terrane.core.table.Column;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.ObjectStore.ObjectInfo;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Formats what `terrane storage` finds, for people or as JSON.
final class StoragePrinter {
    private StoragePrinter() {}

    static String text(StoredRegion stored) {
        var manifest = stored.manifest();
        var writer = manifest.writer();
        var text = new StringBuilder();
        line(text, "region", "%s (table %s)", manifest.region(), manifest.region().table());
        line(
                text,
                "manifest",
                "version %d of %s, %d stored",
                manifest.version(),
                stored.versions().getLast().modified(),
                stored.versions().size());
        line(text, "writer", "epoch %s, incarnation %s", writer.epoch(), writer.incarnation());
        line(text, "log", "%s, partition %d", manifest.wal().topic(), manifest.wal().partition());
        line(
                text,
                "flushed",
                "offset %s, fence epoch %s",
                manifest.flushed(),
                manifest.fenceEpoch());
        line(text, "schema", "version %d, %s", manifest.schema().version(), mergeMode(manifest));
        for (var column : manifest.schema().columns()) {
            line(text, "", "%s %s %s", column.name(), column.type().label(), semantic(column));
        }
        appendLineage(text, manifest.lineage());
        if (!manifest.skipped().isEmpty()) {
            line(text, "skipped", "records at the offsets %s", manifest.skipped());
        }
        for (var hold : manifest.holds()) {
            line(text, "held", "version %d, for snapshot %s", hold.version(), hold.snapshot());
        }
        text.append(files(stored).draw());
        for (var object : stored.orphans()) {
            text.append("in no manifest: ").append(object(object)).append('\n');
        }
        for (var object : stored.unknown()) {
            text.append("not from Terrane: ").append(object(object)).append('\n');
        }
        return text.toString();
    }

    private static void appendLineage(StringBuilder text, Lineage lineage) {
        lineage.ancestry()
                .ifPresent(ancestry ->
                        line(
                                text,
                                "made by",
                                "the %s of %s, procedure %s",
                                ancestry.kind(),
                                ancestry.parentIds(),
                                ancestry.repartition()));
        if (lineage.isPending()) {
            line(text, "pending", "it does not list the files of its parents yet");
        }
        switch (lineage.ending()) {
            case NONE -> {}
            case ENDED ->
                    line(
                            text,
                            "ended",
                            "other regions replace it; its log may have rows that no file has");
            case SEALED ->
                    line(
                            text,
                            "sealed",
                            "other regions replace it; it is deleted when none needs its files");
        }
    }

    private static String origin(Manifest.DataFile file) {
        return file.inheritance()
                .map(from ->
                        ", %s region %s"
                                .formatted(
                                        file.isPartial()
                                                ? "a part inherited from"
                                                : "inherited from",
                                        from.folder()))
                .orElse("");
    }

    private static void line(StringBuilder text, String name, String format, Object... values) {
        text.append("%-11s %s%n".formatted(name, format.formatted(values)));
    }

    private static String object(ObjectInfo object) {
        return "%s, %d bytes, written at %s"
                .formatted(object.name(), object.sizeBytes(), object.modified());
    }

    private static String mergeMode(Manifest manifest) {
        return manifest.schema().mergeMode().name().toLowerCase(Locale.ROOT);
    }

    private static String semantic(Column column) {
        return column.semantic().name().toLowerCase(Locale.ROOT);
    }

    private static TextTable files(StoredRegion stored) {
        var table =
                new TextTable()
                        .column("file", Align.LEFT)
                        .column("rows", Align.RIGHT)
                        .column("bytes", Align.RIGHT)
                        .column("first time", Align.LEFT)
                        .column("last time", Align.LEFT)
                        .column("log offsets", Align.RIGHT)
                        .column("status", Align.LEFT);
        var type = stored.manifest().schema().timeIndex().type().label();
        for (var file : stored.manifest().files()) {
            table.row(
                    List.of(
                            file.name(),
                            Long.toString(file.rowCount()),
                            Long.toString(file.sizeBytes()),
                            SqlResultPrinter.time(type, file.minTime()),
                            SqlResultPrinter.time(type, file.maxTime()),
                            // An inherited file has no offsets of this region's log.
                            file.inheritance().isPresent()
                                    ? ""
                                    : file.firstOffset() + "-" + file.lastOffset(),
                            status(stored, file) + origin(file)));
        }
        return table;
    }

    private static String status(StoredRegion stored, Manifest.DataFile file) {
        var object = stored.files().get(file.name());
        if (object == null) {
            return RetiredFiles.isReleased(stored, file) ? "released" : "missing";
        }
        return object.sizeBytes() == file.sizeBytes() ? "stored" : "damaged";
    }

    static String json(StoredRegion stored) {
        var manifest = stored.manifest();
        var json = JsonNodeFactory.instance.objectNode();
        json.put("region_id", manifest.region().value());
        json.put("manifest_version", manifest.version());
        json.put("manifest_versions_stored", stored.versions().size());
        json.put("epoch", manifest.writer().epoch().toString());
        json.put("incarnation", manifest.writer().incarnation().toString());
        json.put("wal_topic", manifest.wal().topic());
        json.put("wal_partition", manifest.wal().partition());
        json.put("flushed_offset", manifest.flushed().value());
        json.put("fence_epoch", manifest.fenceEpoch().toString());
        json.put("schema_version", manifest.schema().version());
        json.put("merge_mode", mergeMode(manifest));
        var columns = json.putArray("columns");
        for (var column : manifest.schema().columns()) {
            columns.addObject()
                    .put("id", column.id())
                    .put("name", column.name())
                    .put("type", column.type().label())
                    .put("semantic", semantic(column));
        }
        var skipped = json.putArray("skipped_offsets");
        manifest.skipped().forEach(offset -> skipped.add(offset.value()));
        var holds = json.putArray("holds");
        manifest.holds()
                .forEach(hold ->
                        holds.addObject()
                                .put("snapshot_id", hold.snapshot().toString())
                                .put("manifest_version", hold.version()));
        putLineage(json, manifest.lineage());
        var files = json.putArray("files");
        for (var file : manifest.files()) {
            files.addObject()
                    .put("name", file.name())
                    .put("rows", file.rowCount())
                    .put("bytes", file.sizeBytes())
                    .put("min_time", file.minTime())
                    .put("max_time", file.maxTime())
                    .put("first_offset", file.firstOffset().value())
                    .put("last_offset", file.lastOffset().value())
                    .put("schema_version", file.schemaVersion())
                    .put("has_deletes", file.hasState())
                    .put(
                            "inherited_from",
                            file.inheritance().map(from -> from.folder().value()).orElse(null))
                    .put("partial", file.isPartial())
                    .put("status", status(stored, file));
        }
        objects(json.putArray("orphaned"), stored.orphans());
        objects(json.putArray("unknown"), stored.unknown());
        return line(json);
    }

    private static void putLineage(ObjectNode json, Lineage lineage) {
        var parents = json.putArray("parents");
        lineage.ancestry()
                .ifPresent(ancestry ->
                        ancestry.parentIds().forEach(parent -> parents.add(parent.value())));
        json.put("pending", lineage.isPending());
        json.put("ending", lineage.ending().name().toLowerCase(Locale.ROOT));
    }

    private static void objects(ArrayNode array, List<ObjectInfo> objects) {
        for (var object : objects) {
            array.addObject()
                    .put("object", object.name())
                    .put("bytes", object.sizeBytes())
                    .put("written", object.modified().toString());
        }
    }

    private static String line(JsonNode json) {
        return new ObjectMapper().writeValueAsString(json) + "\n";
    }

    /// @param done how many regions were verified before this one
    static String progress(RegionId region, int done, int regions, long readBytes, long sizeBytes) {
        return "  %s region %s (%d of %d)  %,d of %,d MiB"
                .formatted(
                        ProcedurePrinter.bar((double) readBytes / Math.max(1, sizeBytes)),
                        region,
                        done + 1,
                        regions,
                        Math.min(readBytes, sizeBytes) >> 20,
                        sizeBytes >> 20);
    }

    /// The region's result in a line, and each problem in one of its own.
    static String text(RegionVerifier.Report report) {
        var problems =
                report.problems().stream()
                        .map(problem ->
                                "  %s %s: %s%n"
                                        .formatted(
                                                defect(problem),
                                                problem.object(),
                                                problem.reason()))
                        .collect(Collectors.joining());
        var extent =
                report.version().isEmpty()
                        ? "its manifest cannot be read"
                        : "manifest %d, files: %,d, rows: %,d, bytes: %,d"
                                .formatted(
                                        report.version().getAsLong(),
                                        report.fileCount(),
                                        report.rowCount(),
                                        report.sizeBytes());
        return "region %s %s: %s%n%s"
                .formatted(report.region(), report.isWhole() ? "ok" : "DAMAGED", extent, problems);
    }

    private static String defect(RegionVerifier.Problem problem) {
        return problem.defect().name().toLowerCase(Locale.ROOT);
    }

    static String summary(List<RegionVerifier.Report> reports) {
        long damaged = reports.stream().filter(report -> !report.isWhole()).count();
        return "regions verified: %d, damaged: %d%n".formatted(reports.size(), damaged);
    }

    static String json(List<RegionVerifier.Report> reports) {
        var array = JsonNodeFactory.instance.arrayNode();
        for (var report : reports) {
            ObjectNode json = array.addObject();
            json.put("region_id", report.region().value());
            json.put("ok", report.isWhole());
            if (report.version().isPresent()) {
                json.put("manifest_version", report.version().getAsLong());
            } else {
                json.putNull("manifest_version");
            }
            json.put("files", report.fileCount());
            json.put("rows", report.rowCount());
            json.put("bytes", report.sizeBytes());
            var problems = json.putArray("problems");
            for (var problem : report.problems()) {
                problems.addObject()
                        .put("defect", defect(problem))
                        .put("object", problem.object())
                        .put("reason", problem.reason());
            }
        }
        return line(array);
    }
}
