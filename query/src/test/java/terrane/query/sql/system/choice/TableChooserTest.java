package terrane.query.sql.system.choice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

class TableChooserTest {
    /// Shapes of what psql, JDBC drivers, SQLAlchemy and Grafana ask.
    private static final String CHOSEN =
            """
            show columns from up|public.up
            show full tables like 'node\\_%'|public.node_load1 public.É\\x
            select c.oid from pg_class c left join pg_namespace n on n.oid = c.relnamespace \
            where c.relname operator(pg_catalog.~) '^(up)$' collate pg_catalog.default \
            and n.nspname = 'other'|other.up
            select c.relkind from pg_class c left join pg_class t on c.reltoastrelid = t.oid \
            where c.oid = '1024'|other.cpu
            select attname, col_description(a.attrelid, a.attnum), (select adbin from pg_attrdef \
            d where d.adrelid = a.attrelid and d.adnum = a.attnum) from pg_attribute a \
            where attrelid = 'cpu'::regclass|public.cpu
            select pg_get_indexdef(i.indexrelid) from pg_class c, pg_class k, pg_index i \
            where c.relname = 'up' and pg_table_is_visible(c.oid) and c.oid = i.indrelid \
            and i.indexrelid = k.oid|public.up
            select count(c.oid::regclass) from pg_class c, pg_inherits i \
            where c.oid = i.inhparent|^^
            select attname from pg_attribute join (select conrelid, unnest(conkey) as n from \
            pg_constraint where conrelid in (1024, 1025)) k on pg_catalog.pg_attribute.attrelid \
            = k.conrelid and attnum = n|other.cpu other.cpu_pkey
            select relname from pg_class where relname = 'cpu_pkey' and relnamespace = (select \
            oid from pg_namespace where nspname = 'other')|other.cpu other.cpu_pkey
            select column_name from information_schema.tables left join \
            information_schema.columns using (table_schema, table_name) \
            where quote_ident(table_name) = '"Logs"'|other.Logs public.Logs
            select count(*) from information_schema.key_column_usage k left join \
            information_schema.tables t on t.table_name = k.referenced_table_name \
            where referenced_table_name = 'cpu'|^^
            select pg_get_viewdef(to_regclass('recent'))|other.recent public.recent
            """;

    @TempDir private static Path folder;
    private static SmallCatalog catalog;

    @BeforeAll
    static void open() {
        catalog = new SmallCatalog(folder);
    }

    @AfterAll
    static void close() {
        catalog.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = CHOSEN)
    void questionAboutOneTableLoadsFewOthers(String sql, String tables) throws Exception {
        var plan = catalog.plan(sql);

        assertThat(String.join(" ", catalog.chosen(plan))).isEqualTo(tables);
        assertThat(catalog.rows(plan)).isNotEmpty().isEqualTo(catalog.rowsOverAllTables(plan));
    }

    @Test
    void randomQueriesAnswerAsOverAllTables() throws Exception {
        int count = Boolean.getBoolean("terrane.soak") ? 3_000 : 50;
        int narrowed = 0;
        for (int seed = 0; seed < count; seed++) {
            String sql = new RandomCatalogQuery(seed).query();
            var plan = catalog.plan(sql);
            if (plan.virtual().stream()
                    .anyMatch(scan -> !scan.choice().equals(TableChoice.all()))) {
                narrowed++;
                assertThat(catalog.rows(plan)).as(sql).isEqualTo(catalog.rowsOverAllTables(plan));
            }
        }
        assertThat(narrowed).isGreaterThan(count / 4);
    }

    @Test
    void metricsWithTheSameLabelsKeepTheirNames() throws Exception {
        var plan =
                catalog.plan(
                        "select relname, relnatts from pg_class where relkind = 'r' and relname ~"
                                + " '^(node|up)' and pg_table_is_visible(oid)");

        assertThat(catalog.rows(plan))
                .containsExactly("[node_load1, 3]", "[nodexload1, 3]", "[up, 4]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "oid::regclass = relname) from pg_class",
                "contains(indexdef, schemaname || '.' || tablename || ' ')) from pg_indexes",
                "oid::regnamespace = nspname) from pg_namespace",
                "col_description(objoid, objsubid) = description) from pg_description"
            })
    void argumentMayHaveTheNameOfAColumnThatItsFunctionReads(String rest) throws Exception {
        assertThat(catalog.rows(catalog.plan("select bool_and(" + rest))).containsExactly("[true]");
    }
}
