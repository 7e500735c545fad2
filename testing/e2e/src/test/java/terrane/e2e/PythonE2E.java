package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// psycopg, asyncpg, PyMySQL, SQLAlchemy and pandas as Debian has them, and psql. The cases are in
/// `drivers.py`.
@ExtendWith(SharedCluster.class)
class PythonE2E {
    @Test
    void driversReadWriteAndReflect(TestCluster cluster) throws Exception {
        var process =
                new ProcessBuilder(
                                "/usr/bin/python3",
                                Path.of("src/test/python/drivers.py").toString(),
                                cluster.frontendPort("postgres"),
                                cluster.frontendPort("mysql"))
                        .redirectErrorStream(true)
                        .start();
        try {
            var output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            assertThat(output).containsPattern("Ran [1-9][0-9]+ tests");
        } finally {
            process.destroyForcibly();
        }
    }
}
