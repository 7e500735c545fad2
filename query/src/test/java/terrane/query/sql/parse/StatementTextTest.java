package terrane.query.sql.parse;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class StatementTextTest {
    @Test
    void textIsDividedAtSemicolonsOutsideOfQuotes() {
        var texts = StatementText.split("-- one\nSELECT ';' ; ; set x = 'a;b'; /* ; */");

        assertThat(texts)
                .extracting(StatementText::sql)
                .containsExactly("SELECT ';'", "set x = 'a;b'");
        assertThat(texts.getFirst().begin()).isEqualTo(7);
        assertThat(texts.getLast().word(0)).isEqualTo("SET");
        assertThat(StatementText.split(" -- ping")).isEmpty();
    }

    @Test
    void constantsTakeThePlacesOfParameters() {
        var text = StatementText.split("SELECT $2, '$1', $1::INT -$2").getFirst();

        assertThat(text.parameterCount()).isEqualTo(2);
        assertThat(text.bind(List.of("1", "-2"), 0)).isEqualTo("SELECT  -2 , '$1',  1 ::INT - -2 ");
    }

    @Test
    void rowsOfAnInsertCanBeTakenAlone() {
        var text = StatementText.split("INSERT INTO t (a) VALUES ($1), (abs(2))").getFirst();

        var rows = text.rows().orElseThrow();
        assertThat(rows.count()).isEqualTo(2);
        assertThat(text.bind(List.of("7"), rows.begin())).isEqualTo(" ( 7 ), (abs(2))");
        assertThat(
                        StatementText.split("INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING")
                                .getFirst()
                                .rows())
                .isEmpty();
        assertThat(StatementText.split("INSERT INTO t SELECT 1").getFirst().rows()).isEmpty();
    }
}
