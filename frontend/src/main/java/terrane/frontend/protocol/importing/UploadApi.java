package terrane.frontend.protocol.importing;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.session.Session;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;
import terrane.query.file.FileFormat;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Takes a whole file in one request, as the console sends it. `/v1/import/preview` says what would
/// become of it, and `/v1/import/file` writes its rows, or none if one is bad. One upload is read
/// at a time, because each takes memory and disk.
public final class UploadApi {
    private final WriteService writes;
    private final Path folder;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock(true);

    private interface Upload {
        /// @return the reply
        Object answer(Session.Client client, TableName table, UploadFlags flags, UploadedFile file)
                throws InterruptedException;
    }

    /// @param folder for temporary files of uploads alone
    public UploadApi(WriteService writes, Path folder, Clock clock) {
        this.writes = writes;
        this.folder = folder;
        this.clock = clock;
    }

    public List<ApiEndpoint> endpoints() {
        return List.of(
                new ApiEndpoint("POST", "/v1/import/preview", call -> answer(call, this::preview)),
                new ApiEndpoint("POST", "/v1/import/file", call -> answer(call, this::write)));
    }

    private void answer(ApiCall call, Upload upload) throws InterruptedException {
        // First, because a browser that is still sending would not read a refusal.
        byte[] content = call.body(false);
        var client = call.session().client();
        var table = TableName.of(writes.database(call.session().schema()), call.required("table"));
        client.check(Privilege.WRITE, new AccessScope.OneTable(table));
        var flags = UploadFlags.of(call);
        Object reply;
        lock.lockInterruptibly();
        try (var file =
                new UploadedFile(
                        call.parameter("name").orElse("upload"), content, flags, folder, clock)) {
            // As for COPY: libraries read these formats, and a crafted file could end the process.
            if (Set.of(FileFormat.PARQUET, FileFormat.ORC).contains(file.format())) {
                client.check(Privilege.OPERATE, new AccessScope.Everything());
            }
            reply = upload.answer(client, table, flags, file);
        } finally {
            lock.unlock();
        }
        call.sendJson(200, reply);
    }

    private Object preview(
            Session.Client client, TableName name, UploadFlags flags, UploadedFile file)
            throws InterruptedException {
        var reply = new LinkedHashMap<String, Object>();
        var notices = new ArrayList<String>();
        TableSchema schema;
        if (writes.schema(client, name).isPresent()) {
            schema = target(client, name, flags).schema();
        } else {
            var proposal = file.propose(name.table());
            var create =
                    (Statement.CreateTable)
                            StatementParser.parse(proposal.sql(), name.schema()).getFirst();
            schema = create.schema().withOptions(create.options());
            reply.put("create_table", proposal.sql());
            notices.addAll(proposal.remarks());
        }
        var outcome = file.check(schema);
        notices.addAll(outcome.notices());
        reply.put("rows", outcome.rows());
        reply.put("append_mode", schema.mergeMode() == MergeMode.APPEND);
        reply.put("notices", notices);
        reply.put("sample", file.sample(schema));
        return reply;
    }

    private Table target(Session.Client client, TableName name, UploadFlags flags)
            throws InterruptedException {
        var table = writes.existing(client, name);
        if (table.schema().options().containsKey(MetricTables.PHYSICAL)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is a physical table; name one of its logical tables",
                    name.table());
        }
        flags.wishes().checkExisting(name.table(), table.schema());
        return table;
    }

    private Object write(
            Session.Client client, TableName name, UploadFlags flags, UploadedFile file)
            throws InterruptedException {
        var table = target(client, name, flags);
        var _ = file.check(table.schema());
        var written = new AtomicLong();
        try {
            return file.read(
                    table.schema(),
                    batch ->
                            written.addAndGet(
                                    writes.write(
                                            client,
                                            new TableRows(table, List.of(batch)),
                                            writes.freshKeys())));
        } catch (TerraneException e) {
            if (written.get() == 0) {
                throw e;
            }
            throw new TerraneException.Uncertain(
                    ErrorCode.PARTLY_WRITTEN,
                    ("%d rows are written, then the import failed (%s); a table in append mode"
                                    + " gets them again if you repeat it")
                            .formatted(written.get(), e.text()),
                    e);
        }
    }
}
