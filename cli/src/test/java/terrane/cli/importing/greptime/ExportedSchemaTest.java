package terrane.cli.importing.greptime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExportedSchemaTest {
    private static final String SCRIPT =
            """
            CREATE TABLE IF NOT EXISTS "up" (
              "job" STRING NULL,
              "ts" TIMESTAMP(3) NOT NULL,
              "val" DOUBLE NULL COMMENT 'a; b',
              TIME INDEX ("ts"),
              PRIMARY KEY ("job")
            )

            ENGINE=metric
            WITH(
              on_physical_table = 'phy'
            );
            CREATE TABLE IF NOT EXISTS "phy" (
              "ts" TIMESTAMP(3) NOT NULL,
              "val" DOUBLE NULL,
              "__table_id" INT UNSIGNED NOT NULL,
              "__tsid" BIGINT UNSIGNED NOT NULL,
              TIME INDEX ("ts"),
              PRIMARY KEY ("__table_id", "__tsid")
            )

            ENGINE=metric
            WITH(
              physical_metric_table = ''
            );
            CREATE EXTERNAL TABLE IF NOT EXISTS "city" ("a" INT NULL) WITH(format = 'csv');
            DROP TABLE important;
            CREATE OR REPLACE VIEW v AS SELECT shop.val FROM greptime.shop.up AS shop, shop.up;
            """;

    @Test
    void onlyTablesAndViewsAreCreatedAndNothingIsReplaced() {
        var schema = ExportedSchema.parse(SCRIPT, "shop", "copy");

        assertThat(schema.tables())
                .map(table -> table.parsed().name().table())
                .containsExactly("phy", "up");
        assertThat(schema.views())
                .map(ExportedSchema.ExportedView::sql)
                .containsExactly(
                        "CREATE VIEW IF NOT EXISTS v AS SELECT shop.val FROM greptime.\"copy\".up"
                                + " AS shop, \"copy\".up");
        assertThat(schema.problems()).hasSize(2);
        assertThat(schema.problems().getFirst()).startsWith("CREATE EXTERNAL TABLE");
        assertThat(schema.problems().getLast()).startsWith("DROP TABLE important: it creates no");
    }

    @Test
    void databaseKeepsItsOptionsUnderAnyName() {
        var exported = "CREATE DATABASE IF NOT EXISTS my-db\nWITH(\n  ttl = '7days'\n);\n";

        assertThat(ExportedSchema.createDatabase("my-db", exported))
                .isEqualTo("CREATE DATABASE IF NOT EXISTS \"my-db\" WITH(\n  ttl = '7days'\n)");
    }
}
