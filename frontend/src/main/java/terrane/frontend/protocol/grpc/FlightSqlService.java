package terrane.frontend.protocol.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.sql.BasicFlightSqlProducer;
import org.apache.arrow.flight.sql.SqlInfoBuilder;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionClosePreparedStatementRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionCreatePreparedStatementRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetDbSchemas;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetSqlInfo;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetTables;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandPreparedStatementQuery;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandPreparedStatementUpdate;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementQuery;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementUpdate;
import org.apache.arrow.flight.sql.impl.FlightSql.DoPutPreparedStatementResult;
import org.apache.arrow.flight.sql.impl.FlightSql.DoPutUpdateResult;
import org.apache.arrow.flight.sql.impl.FlightSql.SqlSupportedTransaction;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.arrow.vector.util.ValueVectorUtility;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.core.time.Threads;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;
import terrane.frontend.statement.ShowStatements;
import terrane.frontend.write.TableRows;
import terrane.query.result.ResultVectors;
import terrane.query.sql.system.DescribedTable;
import terrane.query.sql.system.choice.TableChoice;
import terrane.query.value.ArrowValues;

import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Answers Flight SQL, and takes the bulk writes of GreptimeDB's ingesters.
final class FlightSqlService extends BasicFlightSqlProducer {
    /// Of one batch. Columns of nulls take no bytes in a message, but memory here.
    private static final int VALUES_MAX = 4_000_000;

    private final PortContext context;
    private final BufferAllocator allocator;
    private final JsonMapper json = new JsonMapper();

    FlightSqlService(PortContext context, BufferAllocator allocator) {
        this.context = context;
        this.allocator = allocator;
    }

    private Session session() {
        return GrpcCall.answer(() -> GrpcCall.current().session(context));
    }

    @Override
    protected <T extends Message> List<FlightEndpoint> determineEndpoints(
            T request, FlightDescriptor descriptor, Schema schema) {
        return List.of(new FlightEndpoint(new Ticket(Any.pack(request).toByteArray())));
    }

    // ------------------------------------------------------------ statements

    @Override
    public void createPreparedStatement(
            ActionCreatePreparedStatementRequest request,
            CallContext call,
            StreamListener<Result> reply) {
        var described =
                GrpcCall.answer(() ->
                        FlightStatement.of(request.getQuery())
                                .describe(context.describer(), session()));
        reply.onNext(new Result(Any.pack(described).toByteArray()));
        reply.onCompleted();
    }

    @Override
    public void closePreparedStatement(
            ActionClosePreparedStatementRequest request,
            CallContext call,
            StreamListener<Result> reply) {
        reply.onCompleted();
    }

    @Override
    public FlightInfo getFlightInfoStatement(
            CommandStatementQuery command, CallContext call, FlightDescriptor descriptor) {
        return info(command.getQueryBytes(), descriptor);
    }

    @Override
    public FlightInfo getFlightInfoPreparedStatement(
            CommandPreparedStatementQuery command, CallContext call, FlightDescriptor descriptor) {
        return info(command.getPreparedStatementHandle(), descriptor);
    }

    /// Without columns, because their types depend on where the query runs.
    private FlightInfo info(ByteString handle, FlightDescriptor descriptor) {
        return generateFlightInfo(
                TicketStatementQuery.newBuilder().setStatementHandle(handle).build(),
                descriptor,
                null);
    }

    /// The query has a thread of its own, because gRPC tells of a slow or lost client on this one.
    @Override
    public void getStreamStatement(
            TicketStatementQuery ticket, CallContext call, ServerStreamListener client) {
        var session = session();
        var sql = GrpcCall.answer(() -> FlightStatement.of(ticket.getStatementHandle()).bound());
        var result = new FlightResult(allocator, Optional.of(client));
        var query =
                Threads.virtual(
                        "flight-query",
                        () -> {
                            try (result) {
                                execute(sql, session, result);
                                result.send();
                                client.completed();
                            } catch (RuntimeException | Error e) {
                                client.error(e);
                            }
                        });
        client.setOnCancelHandler(query::interrupt);
    }

    private void execute(String sql, Session session, FlightResult result) {
        GrpcCall.answer(() -> {
            context.executor().run(sql, List.of(), session, Optional.empty(), result);
            return result;
        });
    }

    @Override
    public Runnable acceptPutPreparedStatementQuery(
            CommandPreparedStatementQuery command,
            CallContext call,
            FlightStream values,
            StreamListener<PutResult> reply) {
        return () ->
                send(
                        reply,
                        GrpcCall.answer(() ->
                                bind(
                                        FlightStatement.of(command.getPreparedStatementHandle()),
                                        values)));
    }

    private static byte[] bind(FlightStatement statement, FlightStream values) {
        var bound = next(values) ? statement.bind(values.getRoot()) : List.of(statement.bound());
        if (bound.size() != 1 || next(values)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "a query takes one row of parameters");
        }
        return DoPutPreparedStatementResult.newBuilder()
                .setPreparedStatementHandle(
                        new FlightStatement(statement.text(), bound.getFirst()).handle())
                .build()
                .toByteArray();
    }

    @Override
    public Runnable acceptPutStatement(
            CommandStatementUpdate command,
            CallContext call,
            FlightStream values,
            StreamListener<PutResult> reply) {
        return () ->
                send(
                        reply,
                        GrpcCall.answer(
                                () -> update(FlightStatement.of(command.getQuery()), values)));
    }

    @Override
    public Runnable acceptPutPreparedStatementUpdate(
            CommandPreparedStatementUpdate command,
            CallContext call,
            FlightStream values,
            StreamListener<PutResult> reply) {
        return () ->
                send(
                        reply,
                        GrpcCall.answer(() ->
                                update(
                                        FlightStatement.of(command.getPreparedStatementHandle()),
                                        values)));
    }

    private byte[] update(FlightStatement statement, FlightStream values) {
        var session = session();
        boolean hasParameters = statement.text().parameterCount() > 0;
        try (var result = new FlightResult(allocator, Optional.empty())) {
            if (!hasParameters) {
                execute(statement.bound(), session, result);
            }
            while (hasParameters && next(values)) {
                statement.bind(values.getRoot()).forEach(sql -> execute(sql, session, result));
            }
            return DoPutUpdateResult.newBuilder()
                    .setRecordCount(result.affectedRows())
                    .build()
                    .toByteArray();
        }
    }

    /// Reads the next batch, and checks that its lengths and offsets are true.
    private static boolean next(FlightStream stream) {
        if (!stream.next()) {
            return false;
        }
        int rows = stream.getRoot().getRowCount();
        if ((long) rows * Math.max(1, stream.getSchema().getFields().size()) > VALUES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a batch has too many values; send fewer rows: values_max=%d",
                    VALUES_MAX);
        }
        for (var vector : stream.getRoot().getFieldVectors()) {
            if (vector.getField().getDictionary() != null
                    || vector.getField().getType().isComplex()
                    || vector.getValueCount() != rows) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED,
                        "send plain values, without dictionaries or lists: column=%s",
                        vector.getName());
            }
            if (vector instanceof VarCharVector texts && rows > 0) {
                // Arrow would also check the UTF-8 of each row, which took a seventh of a bulk
                // write.
                var _ = ArrowValues.offsets(texts, 0, rows);
            } else {
                ValueVectorUtility.validateFull(vector);
            }
        }
        return true;
    }

    private void send(StreamListener<PutResult> reply, byte[] bytes) {
        try (var buffer = allocator.buffer(bytes.length)) {
            buffer.writeBytes(bytes);
            reply.onNext(PutResult.metadata(buffer));
        }
    }

    // ------------------------------------------------------------ bulk writes

    /// A bulk write names its table by a path, Flight SQL its statement by a command.
    @Override
    public Runnable acceptPut(
            CallContext call, FlightStream stream, StreamListener<PutResult> reply) {
        return stream.getDescriptor().isCommand()
                ? super.acceptPut(call, stream, reply)
                : () -> GrpcCall.answer(() -> write(stream, reply));
    }

    private boolean write(FlightStream stream, StreamListener<PutResult> reply)
            throws InterruptedException {
        var session = session();
        var name =
                TableName.of(session.schema(), String.join(".", stream.getDescriptor().getPath()));
        acknowledge(
                reply,
                0,
                0,
                context.clock().nanos()); // clients wait for this before they send rows
        while (next(stream)) {

            long began = context.clock().nanos();
            long id = requestId(stream);
            var table = context.writes().existing(session.client(), name);
            var names = stream.getSchema().getFields().stream().map(Field::getName).toList();
            var batches =
                    ArrowValues.bind(
                            stream.getRoot(),
                            table,
                            names,
                            context.clock().now().atZone(session.timeZone()));
            acknowledge(
                    reply,
                    id,
                    context.writes()
                            .write(
                                    session.client(),
                                    List.of(new TableRows(table, batches)),
                                    context.writes().deadline()),
                    began);
        }
        return true;
    }

    private long requestId(FlightStream stream) {
        var metadata = stream.getLatestMetadata();
        return metadata == null
                ? 0
                : json.readTree(StandardCharsets.UTF_8.decode(metadata.nioBuffer()).toString())
                        .path("request_id")
                        .asLong(0);
    }

    private void acknowledge(StreamListener<PutResult> reply, long id, long rows, long beganNanos) {
        send(
                reply,
                json.writeValueAsBytes(
                        json.createObjectNode()
                                .put("request_id", id)
                                .put("affected_rows", rows)
                                .put(
                                        "elapsed_secs",
                                        (context.clock().nanos() - beganNanos) / 1e9)));
    }

    // ------------------------------------------------------------ what tools ask

    @Override
    public void getStreamSqlInfo(
            CommandGetSqlInfo command, CallContext call, ServerStreamListener client) {
        new SqlInfoBuilder()
                .withFlightSqlServerName("Terrane")
                .withFlightSqlServerVersion(context.version())
                .withFlightSqlServerReadOnly(false)
                .withFlightSqlServerSql(true)
                .withFlightSqlServerTransaction(
                        SqlSupportedTransaction.SQL_SUPPORTED_TRANSACTION_NONE)
                .withSqlTransactionsSupported(false)
                .withSqlIdentifierQuoteChar("\"")
                .withSqlSearchStringEscape("\\")
                .send(List.of(), client);
    }

    @Override
    public void getStreamCatalogs(CallContext call, ServerStreamListener client) {
        list(client, Schemas.GET_CATALOGS_SCHEMA, List.of(List.of(TableName.CATALOG)));
    }

    @Override
    public void getStreamTableTypes(CallContext call, ServerStreamListener client) {
        list(client, Schemas.GET_TABLE_TYPES_SCHEMA, List.of(List.of("TABLE"), List.of("VIEW")));
    }

    @Override
    public void getStreamSchemas(
            CommandGetDbSchemas command, CallContext call, ServerStreamListener client) {
        list(
                client,
                Schemas.GET_SCHEMAS_SCHEMA,
                context.queries()
                        .readable(session())
                        .objects(CatalogObject.Database.class)
                        .map(CatalogObject.Database::name)
                        .filter(matcher(command.getDbSchemaFilterPattern()))
                        .map(name -> List.<Object>of(TableName.CATALOG, name))
                        .toList());
    }

    private record Listed(TableName name, String type, List<Column> columns) {
        List<Object> row() {
            var fields =
                    columns.stream()
                            .map(column -> ResultVectors.field(column.name(), column.type()))
                            .toList();
            return List.of(
                    name.catalog(),
                    name.schema(),
                    name.table(),
                    type,
                    new Schema(fields).serializeAsMessage());
        }
    }

    @Override
    public void getStreamTables(
            CommandGetTables command, CallContext call, ServerStreamListener client) {
        var readable = context.queries().readable(session());
        var choice =
                new TableChoice.InDatabases(matcher(command.getDbSchemaFilterPattern()))
                        .and(
                                new TableChoice.WithNames(
                                        matcher(command.getTableNameFilterPattern())));
        var types = command.getTableTypesList();
        var rows =
                DescribedTable.find(readable, choice)
                        .map(each ->
                                new Listed(
                                        each.name(),
                                        each.table().isPresent() ? "TABLE" : "VIEW",
                                        each.columns()))
                        .filter(each -> types.isEmpty() || types.contains(each.type()))
                        .sorted(Comparator.comparing(Listed::name))
                        .map(Listed::row)
                        .toList();
        list(
                client,
                command.getIncludeSchema()
                        ? Schemas.GET_TABLES_SCHEMA
                        : Schemas.GET_TABLES_SCHEMA_NO_SCHEMA,
                rows);
    }

    private static Predicate<String> matcher(String pattern) {
        return ShowStatements.like(Optional.of(pattern).filter(text -> !text.isEmpty()));
    }

    private void list(ServerStreamListener client, Schema columns, List<List<Object>> rows) {
        try (var root = VectorSchemaRoot.create(columns, allocator)) {
            for (int row = 0; row < rows.size(); row++) {
                for (int i = 0; i < columns.getFields().size(); i++) {
                    ResultVectors.set(root.getVector(i), row, rows.get(row).get(i));
                }
            }
            root.setRowCount(rows.size());
            client.start(root);
            client.putNext();
            client.completed();
        }
    }

    @Override
    public void close() {}
}
