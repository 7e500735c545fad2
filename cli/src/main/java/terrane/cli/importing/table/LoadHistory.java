package terrane.cli.importing.table;

import terrane.cli.output.OutputOptions;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Which rows of which files this user has sent to one table.
final class LoadHistory {
    /// The table before the rows that have not been compared yet.
    ///
    /// @param recentRows those of `rows` from `recentSecond` on
    record Baseline(long rows, long recentSecond, long recentRows) {}

    /// How far a file is.
    ///
    /// @param began the value of `now()` in its rows; also a part of its keys
    /// @param sent its first rows, which may have been written
    /// @param acknowledged the first of those, which have been; the others are one batch
    /// @param compared the first of those, which the baseline has
    /// @param digest of the rows that were sent
    /// @param newestSecond the latest time in them
    /// @param version of the file once it has been sent to its end, otherwise empty
    record Position(
            Instant began,
            long sent,
            long acknowledged,
            long compared,
            long digest,
            long newestSecond,
            String version) {
        static Position start(Instant now) {
            return new Position(now, 0, 0, 0, 0, Long.MIN_VALUE, "");
        }

        /// Says that all batches before have been written.
        Position sending(int rows, long nextDigest, long second) {
            long newest = Math.max(newestSecond, second);
            return new Position(began, sent + rows, sent, compared, nextDigest, newest, "");
        }

        Position written() {
            return new Position(began, sent, sent, compared, digest, newestSecond, version);
        }

        Position finished(String fileVersion) {
            return new Position(began, sent, sent, compared, digest, newestSecond, fileVersion);
        }

        private Position settled() {
            return new Position(
                    began, sent, acknowledged, acknowledged, digest, newestSecond, version);
        }
    }

    private final String tableId;
    private final Map<String, Position> files = new TreeMap<>();
    private Optional<Baseline> baseline = Optional.empty();

    LoadHistory(String tableId) {
        this.tableId = tableId;
    }

    String tableId() {
        return tableId;
    }

    /// Empty if no import is under way.
    Optional<Baseline> baseline() {
        return baseline;
    }

    void begin(Baseline counted) {
        baseline = Optional.of(counted);
    }

    /// Ends the import that is under way: the next baseline has its rows.
    void settle() {
        baseline = Optional.empty();
        files.replaceAll((_, position) -> position.settled());
    }

    Optional<Position> position(RowFile file) {
        return Optional.ofNullable(files.get(file.identity()));
    }

    Collection<Position> positions() {
        return files.values();
    }

    void put(RowFile file, Position position) {
        files.put(file.identity(), position);
    }

    void forget(RowFile file) {
        files.remove(file.identity());
    }

    /// Rows that were written since the baseline.
    long newRows() {
        return positions().stream().mapToLong(each -> each.acknowledged - each.compared).sum();
    }

    JsonNode toJson() {
        var json = OutputOptions.object().put("table", tableId);
        baseline.ifPresent(counted ->
                json.putObject("baseline")
                        .put("rows", counted.rows)
                        .put("recent_second", counted.recentSecond)
                        .put("recent_rows", counted.recentRows));
        var all = json.putObject("files");
        files.forEach((name, position) ->
                all.putObject(name)
                        .put("began", position.began.toString())
                        .put("sent", position.sent)
                        .put("acknowledged", position.acknowledged)
                        .put("compared", position.compared)
                        .put("digest", position.digest)
                        .put("newest_second", position.newestSecond)
                        .put("version", position.version));
        return json;
    }

    static LoadHistory of(JsonNode json) {
        var history = new LoadHistory(json.path("table").asString());
        var counted = json.path("baseline");
        if (counted.isObject()) {
            history.begin(
                    new Baseline(
                            counted.path("rows").asLong(),
                            counted.path("recent_second").asLong(),
                            counted.path("recent_rows").asLong()));
        }
        json.path("files")
                .forEachEntry((name, file) ->
                        history.files.put(
                                name,
                                new Position(
                                        Instant.parse(file.path("began").asString()),
                                        file.path("sent").asLong(),
                                        file.path("acknowledged").asLong(),
                                        file.path("compared").asLong(),
                                        file.path("digest").asLong(),
                                        file.path("newest_second").asLong(),
                                        file.path("version").asString())));
        return history;
    }
}
