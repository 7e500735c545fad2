package terrane.frontend.protocol.importing;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Tells a table's schema and takes batches of rows for it, both in Terrane's own encoding, so that
/// no value passes through text. Both need the privilege to write to the table.
public final class ImportApi {
    private final WriteService writes;

    public ImportApi(WriteService writes) {
        this.writes = writes;
    }

    public List<ApiEndpoint> endpoints() {
        return List.of(
                new ApiEndpoint("POST", "/v1/import/table", this::describe),
                new ApiEndpoint("POST", "/v1/import/rows", this::write));
    }

    private Table table(ApiCall call) throws InterruptedException {
        var session = call.session();
        var name = TableName.of(writes.database(session.schema()), call.required("table"));
        return writes.existing(session.client(), name);
    }

    /// Differs between a table and one that is created under its name later.
    private static String identity(Table table) {
        return table.id() + table.storage().map(storage -> "/" + storage.dataId()).orElse("");
    }

    private void describe(ApiCall call) throws InterruptedException {
        var table = table(call);
        var schema = new ByteWriter();
        table.schema().encode(schema);
        var text = Base64.getEncoder().encodeToString(schema.toBytes());
        call.sendJson(200, Map.of("id", identity(table), "schema", text));
    }

    private void write(ApiCall call) throws InterruptedException {
        var table = table(call);
        if (!identity(table).equals(call.required("id"))) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_NOT_FOUND,
                    "table '%s' was replaced during the import; repeat the command",
                    table.name().table());
        }
        var key =
                call.header("idempotency-key")
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.INVALID_ARGUMENT,
                                        "the header Idempotency-Key is missing"));
        var batch = ImportedRows.decode(call.body(false), table.schema(), call.now());
        long rows =
                writes.write(
                        call.session().client(),
                        new TableRows(table, List.of(batch)),
                        writes.keys(Optional.of(key), 0));
        call.sendJson(200, Map.of("rows", rows));
    }
}
