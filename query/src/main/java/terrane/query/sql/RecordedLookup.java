package terrane.query.sql;

import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TqlRelation;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.system.choice.TableDirectory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Notes what planning asks a catalog, and the answers. Not thread-safe.
final class RecordedLookup implements TableLookup {
    private final TableLookup tables;
    private final List<Answer> answers = new ArrayList<>();
    private final Map<List<Object>, Object> noted = new HashMap<>();
    private boolean hasListed;

    /// What a plan rests on.
    record Answer(Function<TableLookup, Object> question, Object answer) {
        /// False also if the client may not ask, so that planning tells it why.
        boolean holdsIn(TableLookup tables) {
            try {
                return question.apply(tables).equals(answer);
            } catch (TerraneException.Rejected e) {
                return false;
            }
        }
    }

    RecordedLookup(TableLookup tables) {
        this.tables = tables;
    }

    /// Empty if planning has listed tables or objects, of which there may be a million.
    Optional<List<Answer>> answers() {
        return hasListed ? Optional.empty() : Optional.of(List.copyOf(answers));
    }

    /// The catalog may change between two calls. Both answers are noted then, and never hold.
    private <T> T ask(String kind, Object name, Function<TableLookup, T> question) {
        T answer = question.apply(tables);
        if (!answer.equals(noted.put(List.of(kind, name), answer))) {
            answers.add(new Answer(question::apply, answer));
        }
        return answer;
    }

    @Override
    public Optional<Table> table(TableName name) {
        return ask("table", name, lookup -> lookup.table(name));
    }

    @Override
    public Optional<CatalogObject> object(ObjectKey key) {
        return ask("object", key, lookup -> lookup.object(key));
    }

    @Override
    public Optional<TqlRelation> tql(TableName name) {
        return ask("tql", name, lookup -> lookup.tql(name));
    }

    @Override
    public Dialect dialect() {
        return ask("dialect", "", TableLookup::dialect);
    }

    @Override
    public List<Table> all() {
        hasListed = true;
        return tables.all();
    }

    @Override
    public List<CatalogObject> objects() {
        hasListed = true;
        return tables.objects();
    }

    @Override
    public <T extends CatalogObject> Stream<T> objects(Class<T> kind) {
        hasListed = true;
        return tables.objects(kind);
    }

    @Override
    public Stream<CatalogObject.LogicalTable> logicalIn(String schema, List<String> prefixes) {
        hasListed = true;
        return tables.logicalIn(schema, prefixes);
    }

    @Override
    public TableDirectory directory() {
        hasListed = true;
        return tables.directory();
    }
}
