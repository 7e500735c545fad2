package terrane.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScriptPlaceTest {
    private final ScriptPlace place = ScriptPlace.START.after("SELECT 1;\r\nSELECT").after(" 2; ");

    @Test
    void anErrorNamesItsPlaceInTheScript() {
        assertThat(place.locate("line 1, column 3: found 'x'"))
                .isEqualTo("line 2, column 13: found 'x'");
        assertThat(place.locate("line 4, column 3: found 'x'"))
                .isEqualTo("line 5, column 3: found 'x'");
    }

    @Test
    void thePlaceInAnotherFileStays() {
        assertThat(place.locate("'a.csv', line 7, column 1: empty"))
                .isEqualTo("line 2: 'a.csv', line 7, column 1: empty");
    }
}
