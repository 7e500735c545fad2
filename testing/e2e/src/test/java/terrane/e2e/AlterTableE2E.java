package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.LoadTables;

import java.util.List;
import java.util.Map;

/// Tables change again and again while clients write to them and read them without pause. No
/// request fails, and no row is lost or doubled.
@ExtendWith(SharedCluster.class)
class AlterTableE2E {
    private static final int ROUNDS = Boolean.getBoolean("terrane.soak") ? 8 : 1;

    /// What a table has gone through after a round: it has the same columns as before. No row that
    /// expired when the load wrote it comes back.
    private static final List<String> CHANGES =
            List.of(
                    "ADD COLUMN extra SMALLINT DEFAULT 7 FIRST",
                    "MODIFY COLUMN extra BIGINT",
                    "MODIFY COLUMN extra SET DEFAULT 8, ADD COLUMN more STRING AFTER extra",
                    "RENAME COLUMN extra TO other",
                    "SET ttl = '23h'",
                    "DROP COLUMN other, DROP COLUMN more",
                    "SET ttl = '1d'");

    @Test
    void renamedColumnsKeepTheirFlushedAndUnflushedValues(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE renamed (dc STRING, host STRING, ts TIMESTAMP TIME INDEX, v INT,
                  PRIMARY KEY (dc, host)) PARTITION ON COLUMNS (dc) (dc < 'm', dc >= 'm');
                INSERT INTO renamed VALUES ('a', 'h', 1, 10); ADMIN flush_table('renamed');
                INSERT INTO renamed VALUES ('z', 'h', 2, 20);
                ALTER TABLE renamed RENAME COLUMN host TO node;
                ALTER TABLE renamed RENAME COLUMN ts TO seen;
                ALTER TABLE renamed RENAME COLUMN v TO host;
                ALTER TABLE renamed ADD COLUMN v INT;
                INSERT INTO renamed (dc, node, seen, host, v) VALUES ('a', 'h', 3, 30, 7)
                """);
        for (int round = 0; round < 2; round++) {
            assertThat(cluster.sql("SELECT node, seen, host, v FROM renamed ORDER BY seen"))
                    .contains("[[\"h\",1,10,null],[\"h\",2,20,null],[\"h\",3,30,7]]");
            assertThat(cluster.sql("SELECT median(host + 1) FROM renamed WHERE node = 'h'"))
                    .contains("[[21.0]]");
            cluster.sql("ADMIN flush_table('renamed'); ADMIN compact_table('renamed')");
        }
        var refused =
                cluster.calls()
                        .sql(
                                cluster.frontendHttp(),
                                "ALTER TABLE renamed RENAME COLUMN dc TO site",
                                Map.of());
        assertThat(refused.body()).contains("is in the partition rule");
        cluster.sql("DROP TABLE renamed");
    }

    @Test
    void clientsNoticeNoChangeOfTheirTables(TestCluster cluster) throws Exception {
        try (var load = Load.start(cluster, "alter")) {
            for (int round = 0; round < ROUNDS; round++) {
                for (var change : CHANGES) {
                    cluster.sql("ALTER TABLE " + LoadTables.LOG + " " + change);
                    cluster.sql("ALTER TABLE " + LoadTables.GAUGE + " " + change);
                    load.awaitProgress();
                }
                cluster.sql("ALTER TABLE " + LoadTables.GAUGE + " UNSET ttl");
            }
            var result = load.finishAndCheck();
            assertThat(result.unknownRows()).isZero();
        }
        cluster.sql("DROP TABLE " + LoadTables.LOG + "; DROP TABLE " + LoadTables.GAUGE);
    }
}
