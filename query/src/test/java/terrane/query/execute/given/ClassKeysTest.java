package terrane.query.execute.given;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.query.plan.CutSelect.Meaning;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

class ClassKeysTest {
    private static final RowExpr HOST = new RowExpr.Stored(1);
    private static final RowExpr SITE = new RowExpr.Stored(2);
    private static final PieceRequest REQUEST =
            new PieceRequest(
                    new ScanRequest(List.of(1, 2), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT),
                    List.of(),
                    new Shape.Grouped(List.of(HOST, SITE), Optional.empty(), List.of()));

    private final ClassKeys classes = new ClassKeys();

    @Test
    void seriesThatAreNewerThanTheirListAreLeftOut() throws SQLException {
        read(HOST, true, 100, 3);

        var lookup = (RowExpr.Lookup) keys().getLast();
        assertThat(keys()).containsExactly(SITE, lookup);
        assertThat(Set.copyOf(lookup.values())).hasSize(3);
        assertThat(classes.apply(REQUEST).filters())
                .containsExactly(Operation.NOT.of(Operation.IS_NULL.of(lookup)));
    }

    @Test
    void seriesWithoutPartnerStay() throws SQLException {
        read(HOST, false, 100, 3);

        assertThat(keys()).hasSize(2).doesNotContain(HOST);
        assertThat(classes.apply(REQUEST).filters()).isEmpty();
    }

    @Test
    void tagStaysUnlessAllOfItsClassesAreUsed() throws SQLException {
        read(HOST, false, 100, 3);
        read(HOST, true, 100, 100);
        read(SITE, false, LookupValues.ROWS_MAX, 3);

        assertThat(classes.apply(REQUEST)).isEqualTo(REQUEST);
    }

    private List<RowExpr> keys() {
        return ((Shape.Grouped) classes.apply(REQUEST).shape()).keys();
    }

    private void read(RowExpr tag, boolean isListed, int valueCount, int classCount)
            throws SQLException {
        var key = new Meaning.Lookup.Key(tag, OptionalInt.empty());
        String sql =
                "SELECT 'v' || i, 'c' || i %% %d FROM range(%d) r(i)"
                        .formatted(classCount, valueCount);
        try (var connection = DriverManager.getConnection("jdbc:duckdb:");
                var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            var meaning = new Meaning.Classes(List.of(key), List.of(tag), isListed);
            var _ = classes.read(rows, meaning, List.of());
        }
    }
}
