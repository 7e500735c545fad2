package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessCodec;
import terrane.core.access.AccessScope;
import terrane.core.access.Grant;
import terrane.core.access.Privilege;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.CatalogContent;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.catalog.CatalogObjectCodec;
import terrane.core.table.Table;
import terrane.frontend.session.Session;
import terrane.query.sql.parse.Statement.Admin;
import terrane.query.value.SqlValue;
import terrane.wire.message.FrontendRequest.GetCluster;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Executes the `ADMIN` functions with which `terrane backup` reads and restores what is not in
/// files. `docs/formats/backups.md` describes their arguments and results.
final class BackupFunctions {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final AccessScope EVERYTHING = new AccessScope.Everything();

    private static final Map<String, List<Grant>> NEEDS =
            Map.of(
                    "cluster_identity", List.of(),
                    "catalog_content", List.of(new Grant(Privilege.OPERATE, EVERYTHING)),
                    "restore_objects", List.of(new Grant(Privilege.OPERATE, EVERYTHING)),
                    "users_content", List.of(new Grant(Privilege.ADMIN, EVERYTHING)),
                    "restore_users", List.of(new Grant(Privilege.ADMIN, EVERYTHING)));

    private final StatementExecutor.Catalog catalog;
    private final UserExecutor users;

    BackupFunctions(StatementExecutor.Catalog catalog, UserExecutor users) {
        this.catalog = catalog;
        this.users = users;
    }

    /// @return empty if it is another function
    static Optional<List<Grant>> needs(Admin call) {
        return Optional.ofNullable(NEEDS.get(call.function()));
    }

    /// The arguments of these functions are long, and may be secret.
    static boolean has(Admin call) {
        return NEEDS.containsKey(call.function());
    }

    StatementResult run(Admin call, Session.Client client) throws InterruptedException {
        if (call.function().equals("restore_users")) {
            return users.change(argument(call, AccessCodec::change));
        }
        if (call.function().equals("restore_objects")) {
            return restore(argument(call, CatalogObjectCodec::object), client);
        }
        if (!call.arguments().isEmpty()) {
            throw invalid(call.function() + " takes no arguments");
        }
        if (call.function().equals("cluster_identity")) {
            return identity(client);
        }
        var cache = catalog.cache();
        cache.refresh(TIMEOUT);
        byte[] content =
                call.function().equals("users_content")
                        ? new ByteWriter()
                                .list(List.copyOf(cache.access().users()), AccessCodec::user)
                                .toBytes()
                        : CatalogContent.encode(
                                cache.all(), () -> cache.objects(CatalogObject.class));
        return StatementResult.strings(
                List.of("content"), List.of(List.of(Base64.getEncoder().encodeToString(content))));
    }

    private StatementResult identity(Session.Client client) throws InterruptedException {
        String cluster;
        String level;
        try {
            var identity = catalog.metasrv().call(new GetCluster(), TIMEOUT);
            cluster = identity.cluster().toString();
            level = Integer.toString(identity.formatLevel());
        } catch (TerraneException.Corrupt e) {
            // The metasrv leader is of a release that does not know the request.
            cluster = "";
            level = "2";
        }
        boolean isAdministrator = client.allows(Privilege.ADMIN, EVERYTHING);
        return StatementResult.strings(
                List.of("cluster", "format_level", "user", "admin"),
                List.of(
                        List.of(
                                cluster,
                                level,
                                client.user().orElse(""),
                                isAdministrator ? "YES" : "NO")));
    }

    /// Creates all objects or none, and replaces nothing but the empty options of `public`.
    private StatementResult restore(List<CatalogObject> objects, Session.Client client)
            throws InterruptedException {
        catalog.cache().refresh(TIMEOUT);
        for (var object : objects) {
            if (!(object instanceof LogicalTable logical)) {
                // Flows and rules run with the privileges of the owner that they name.
                client.check(Privilege.ADMIN, EVERYTHING);
            } else if (catalog.cache()
                    .table(logical.physical())
                    .filter(Table::isPhysical)
                    .isEmpty()) {
                throw invalid("the physical table of %s does not exist".formatted(logical.key()));
            }
        }
        var replacements =
                objects.stream()
                        .map(object ->
                                object.key().equals(CatalogObject.PUBLIC.key())
                                        ? Replacement.of(CatalogObject.PUBLIC, object)
                                        : Replacement.create(object))
                        .toList();
        if (!catalog.ddl().replace(replacements)) {
            throw invalid(
                    "a client has created an object of the same name meanwhile; repeat the restore"
                            + " to see which");
        }
        return new StatementResult.AffectedRows(objects.size());
    }

    private static <T> List<T> argument(Admin call, Function<ByteReader, T> element) {
        var advice =
                "%s takes one text, which 'terrane backup restore' makes"
                        .formatted(call.function());
        if (call.arguments().size() != 1
                || !(call.arguments().getFirst() instanceof SqlValue.Text(var text))) {
            throw invalid(advice);
        }
        try {
            var in = new ByteReader(Base64.getDecoder().decode(text));
            var list = in.list(element);
            in.end("the argument");
            return list;
        } catch (IllegalArgumentException | TerraneException.Corrupt e) {
            throw new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, advice, e);
        }
    }

    private static TerraneException invalid(String text) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, text, null);
    }
}
