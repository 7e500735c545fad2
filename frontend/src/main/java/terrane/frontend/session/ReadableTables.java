package terrane.frontend.session;

import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.system.choice.TableDirectory;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tables that a client may read. Every query looks its tables up here, so that it cannot read
/// another one, whichever way it runs.
public final class ReadableTables implements TableLookup {
    private final TableLookup all;
    private final Session.Client client;

    private ReadableTables(TableLookup all, Session.Client client) {
        this.all = all;
        this.client = client;
    }

    public static TableLookup of(TableLookup all, Session.Client client) {
        return client.allows(Privilege.READ, new AccessScope.Everything())
                ? all
                : new ReadableTables(all, client);
    }

    /// @throws terrane.core.TerraneException.Rejected if the client may not read it
    @Override
    public Optional<Table> table(TableName name) {
        var table = all.table(name);
        if (table.isPresent()) {
            client.check(Privilege.READ, new AccessScope.OneTable(name));
        }
        return table;
    }

    @Override
    public List<Table> all() {
        return all.all().stream().filter(table -> mayRead(table.name())).toList();
    }

    @Override
    public Optional<CatalogObject> object(ObjectKey key) {
        var object = all.object(key);
        object.ifPresent(_ -> client.check(Privilege.READ, key.scope()));
        return object;
    }

    @Override
    public Dialect dialect() {
        return all.dialect();
    }

    @Override
    public List<CatalogObject> objects() {
        return objects(CatalogObject.class).toList();
    }

    /// A client also sees the databases of the tables that it may read.
    @Override
    public <T extends CatalogObject> Stream<T> objects(Class<T> kind) {
        var databases =
                Stream.concat(
                                Stream.of(TableName.SCHEMA),
                                all().stream().map(table -> table.name().schema()))
                        .map(ObjectKey::database)
                        .collect(Collectors.toSet());
        return all.objects(kind)
                .filter(object ->
                        databases.contains(object.key())
                                || client.allows(Privilege.READ, object.key().scope()));
    }

    @Override
    public Stream<CatalogObject.LogicalTable> logicalIn(String schema, List<String> prefixes) {
        return all.logicalIn(schema, prefixes).filter(each -> mayRead(each.name()));
    }

    @Override
    public TableDirectory directory() {
        return all.directory().limitedTo(this::mayRead);
    }

    private boolean mayRead(TableName name) {
        return client.allows(Privilege.READ, new AccessScope.OneTable(name));
    }
}
