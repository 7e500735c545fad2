package terrane.cli.importing.table;

import terrane.cli.client.SqlClient;
import terrane.cli.importing.run.ImportRun;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import tools.jackson.databind.json.JsonMapper;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/// A table that gets rows.
///
/// @param id differs between tables that had this name; empty for one that a dry run would create
public record TargetTable(TableName name, String id, TableSchema schema) {
    /// Asks the frontend; empty if the table or its database does not exist.
    public static Optional<TargetTable> find(ImportRun run, TableName name)
            throws InterruptedException {
        var reply = run.ask("/v1/import/table" + query(name));
        if (reply.isSuccessful()) {
            var json = JsonMapper.shared().readTree(reply.body());
            byte[] schema = Base64.getDecoder().decode(json.path("schema").asString());
            return Optional.of(
                    new TargetTable(
                            name,
                            json.path("id").asString(),
                            TableSchema.decode(new ByteReader(schema))));
        }
        var error = ImportRun.error(reply);
        if (error.endsWith("(" + ErrorCode.TABLE_NOT_FOUND.text() + ")")
                || error.endsWith("(" + ErrorCode.DATABASE_NOT_FOUND.text() + ")")) {
            return Optional.empty();
        }
        if (reply.status() == 404) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "the frontend is of a release that cannot import files; upgrade it");
        }
        throw refusal(reply);
    }

    private static String query(TableName name) {
        return "?db=%s&table=%s".formatted(encode(name.schema()), encode(name.table()));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static TerraneException refusal(SqlClient.HttpReply reply) {
        boolean isDenied = reply.status() == 401 || reply.status() == 403;
        return new TerraneException.Rejected(
                isDenied ? ErrorCode.NOT_PERMITTED : ErrorCode.INVALID_ARGUMENT,
                ImportRun.error(reply),
                null);
    }

    /// Such as `public.cpu`.
    public String label() {
        return name.schema() + "." + name.table();
    }

    void write(ImportRun run, String key, byte[] body) throws InterruptedException {
        var target = "/v1/import/rows" + query(name) + "&id=" + encode(id);
        var reply = run.post(target, Map.of("Idempotency-Key", key), body);
        if (!reply.isSuccessful()) {
            throw refusal(reply);
        }
    }

    long count(ImportRun run) throws InterruptedException {
        return count(run, "");
    }

    /// Counts the rows from a whole second on.
    long countFrom(ImportRun run, long epochSecond) throws InterruptedException {
        var time = Quoting.text(Instant.ofEpochSecond(epochSecond).toString());
        return count(run, " WHERE " + Quoting.name(schema.timeIndex().name()) + " >= " + time);
    }

    private long count(ImportRun run, String condition) throws InterruptedException {
        if (id.isEmpty()) {
            return 0;
        }
        var sql = "SELECT count(*) FROM " + Quoting.name(name.table()) + condition;
        return run.query(sql, name.schema()).rows().getFirst().getFirst().asLong();
    }
}
