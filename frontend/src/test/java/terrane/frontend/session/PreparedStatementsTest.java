package terrane.frontend.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.frontend.session.PreparedStatements.Prepared;
import terrane.query.sql.parse.StatementText;

import java.util.List;

class PreparedStatementsTest {
    private static final Prepared ONE =
            new Prepared(StatementText.split("SELECT 1").getFirst(), List.of(), "public");

    private final PreparedStatements stored = new PreparedStatements();

    @Test
    void fullSessionReplacesStatementsButTakesNoMore() {
        for (int i = 0; i < PreparedStatements.COUNT_MAX; i++) {
            stored.put("s" + i, ONE);
        }
        stored.put("s0", ONE);
        assertThatThrownBy(() -> stored.setVariable("x", "1")).hasMessageContaining("DEALLOCATE");
        assertThat(stored.remove("s0")).isTrue();
        stored.setVariable("x", "1");
        assertThat(stored.variable("x")).contains("1");
    }

    @Test
    void valueThatIsTooLongLeavesTheOldOne() {
        String half = "1".repeat(PreparedStatements.CHARS_MAX / 2);
        stored.put("s", ONE);
        stored.setVariable("x", half);
        stored.setVariable("x", half);
        assertThatThrownBy(() -> stored.setVariable("x", half + half))
                .hasMessageContaining("chars_max");
        assertThat(stored.variable("x")).contains(half);
    }
}
