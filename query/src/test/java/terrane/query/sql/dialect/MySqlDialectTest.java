package terrane.query.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;

class MySqlDialectTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    SELECT 'it\\'s', "a""b", '\\\\' | SELECT 'it''s', 'a"b', '\\'
                    SELECT "t"."a" AS "time" FROM "t" | SELECT "t"."a" AS "time" FROM "t"
                    INSERT INTO t ("a") VALUES ("b") | INSERT INTO t ("a") VALUES ('b')
                    SELECT '?', `?`, ? /* ? */ LIMIT ?, 5 | SELECT '?', `?`, $1 OFFSET $2 LIMIT 5
                    SELECT _binary'a', 'a\\0', 0xff | SELECT X'61', X'6100', X'ff'
                    SELECT 7 DIV 2, 1--1 FROM dual # x | SELECT 7 // 2, 1- -1
                    SELECT CAST('温' AS SIGNED) | SELECT CAST('温' AS BIGINT)
                    """)
    void statementsOfMySqlBecomeOurs(String given, String expected) {
        assertThat(
                        MySqlDialect.translate(
                                given.getBytes(StandardCharsets.UTF_8), new SessionVariables(), 1))
                .isEqualToNormalizingWhitespace(expected);
    }
}
