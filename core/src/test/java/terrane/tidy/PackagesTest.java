package terrane.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.TreeMap;

class PackagesTest {
    @ParameterizedTest
    @CsvSource({
        "frontend, frontend.protocol.http, true",
        "frontend.protocol.loki, frontend.protocol.http, true",
        "frontend.job.rules, frontend.write.log, true",
        "frontend.write, frontend.protocol.influx, false",
        "frontend.statement, frontend.job.flow, false",
        "frontend.read, frontend.write, false",
        "frontend.protocol.http, frontend, false",
        "frontend.other, frontend.catalog, false",
        "query.sql.simple, duckdb.function, false",
        "query.sql.analyze, query.execute, true",
    })
    void importsGoOneWay(String from, String to, boolean isAllowed) {
        var text = "package terrane.%s; import terrane.%s.B.Inner; class A {}".formatted(from, to);
        assertThat(new Packages().check(Source.parse(Map.of("m/src/main/java/A.java", text))))
                .hasSize(isAllowed ? 0 : 1);
    }

    @Test
    void packageHasAtMost25Files() {
        var texts = new TreeMap<String, String>();
        texts.put("m/src/main/java/p/package-info.java", "package p;");
        texts.put("m/src/test/java/p/ATest.java", "package p; class ATest {}");
        for (int i = 0; i < 25; i++) {
            texts.put("m/src/main/java/p/A%d.java".formatted(i), "package p; class A {}");
        }
        assertThat(new Packages().check(Source.parse(texts))).isEmpty();

        texts.put("m/src/main/java/p/B.java", "package p; class B {}");
        assertThat(new Packages().check(Source.parse(texts)))
                .singleElement()
                .asString()
                .endsWith("package p has more than 25 files, split it");
    }
}
