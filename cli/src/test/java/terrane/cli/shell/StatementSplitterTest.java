package terrane.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StatementSplitterTest {
    @Test
    void statementsEndAtSemicolons() {
        var split = StatementSplitter.split("SELECT 1; ;SELECT 2;\n SELECT");

        assertThat(split.whole()).containsExactly("SELECT 1", "SELECT 2");
        assertThat(split.rest()).isEqualTo("\n SELECT");
    }

    @Test
    void semicolonsInQuotesAndCommentsEndNothing() {
        var text = "SELECT ';', \"a;b\", 'it''s; so' -- no; end\n/* not; here */ FROM t;";

        var split = StatementSplitter.split(text);

        assertThat(split.whole()).containsExactly(text.substring(0, text.length() - 1));
        assertThat(split.rest()).isEmpty();
    }

    @Test
    void blanksAndCommentsAreNoStatement() {
        assertThat(StatementSplitter.split(" ;; -- SELECT 1;\n ; /* SELECT 2; */ ;").whole())
                .isEmpty();
        assertThat(StatementSplitter.split("-- one\nSELECT 1;").whole())
                .containsExactly("-- one\nSELECT 1");
        assertThat(StatementSplitter.split("'';").whole()).containsExactly("''");
    }

    @Test
    void anOpenQuoteLastsToTheEnd() {
        assertThat(StatementSplitter.split("SELECT 'a; b").whole()).isEmpty();
    }
}
