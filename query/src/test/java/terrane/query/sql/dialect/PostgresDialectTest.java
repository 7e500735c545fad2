package terrane.query.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.query.value.CastConstant;
import terrane.query.value.SqlValue;

import java.util.List;

/// What PostgreSQL's drivers write, and the names that they expect.
class PostgresDialectTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
                    where a = any('{x,"y, z",NULL}')|where a IN ('x', 'y, z', NULL)
                    where a <> all(array[1, -2])|where a NOT IN (1, -2)
                    where a = any('{}')|where a = any( [])
                    where a > any([1])|where a > any([1])
                    where a = any([b])|where a = any([b])
                    where a = any('{"it''s"}')|where a IN ('it''s')
                    select '{{1},{2}}'::int[][]|select [['1'], ['2']]::int[][]
                    select '{"a": 1}'::json|select '{"a": 1}'::json
                    select '\\x0aff'::bytea, '\\x0aff'|select from_hex('0aff')::bytea, '\\x0aff'
                    1.23456::numeric, 1.5::numeric|1.23456::DECIMAL(38, 5), 1.5::numeric
                    """)
    void constantsAreRewritten(String sql, String rewritten) {
        assertThat(QuerySyntax.toDuck(sql).replaceAll(" +", " ")).isEqualTo(rewritten);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{a", "{a,}", "{\"a}", "{a}b", "{a\"b}", "{{{{{{{1}}}}}}}"})
    void malformedArrayIsRefused(String text) {
        assertThatThrownBy(() -> ArrayLiteral.elements(text))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
                    COUNT(*)|count
                    sum(v) over (order by ts)|sum
                    max(v) + 1|?column?
                    t.v::int|v
                    cast(1 as bigint)|int8
                    case when true then 1 end|case
                    'text'|?column?
                    """)
    void expressionsHaveNativeNames(String item, String name) {
        var sql = "with c as (select 1, 2) select " + item + " from t";
        assertThat(ResultNames.POSTGRESQL.of(sql, List.of("own"))).containsExactly(name);
        assertThat(ResultNames.MYSQL.of(sql, List.of("own")))
                .containsExactly(item.replace("'", ""));
    }

    @Test
    void columnsAndAliasesKeepTheirNames() {
        assertThat(
                        ResultNames.POSTGRESQL.of(
                                "select min(v), *, 1 as \"f(x)\", max(v) from t",
                                List.of("min(v)", "a(b)", "c", "f(x)", "max(v)")))
                .containsExactly("min", "a(b)", "c", "f(x)", "max");
    }

    @Test
    void castIsLeftOutOnlyIfTheColumnHasItsType() {
        var time = "'2026-01-01T12:00:00.5'::timestamp";
        assertThat(CastConstant.of(time, ColumnType.TIMESTAMP_MILLISECOND))
                .contains(new SqlValue.Text("2026-01-01T12:00:00.5"));
        assertThat(CastConstant.of(time, ColumnType.STRING)).isEmpty();
        assertThat(CastConstant.of(time + " at time zone x", ColumnType.TIMESTAMP_SECOND))
                .isEmpty();
        assertThat(CastConstant.of("1.7::bigint", ColumnType.INT64)).isEmpty();
    }

    @Test
    void floatParameterHasEightBytes() {
        assertThat(ParameterPlaces.withDoubles("select $1::FLOAT, $2::float(4), '$3::float'"))
                .isEqualTo("select $1::DOUBLE, $2::float(4), '$3::float'");
    }
}
