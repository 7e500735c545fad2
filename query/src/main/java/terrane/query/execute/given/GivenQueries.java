package terrane.query.execute.given;

import terrane.query.plan.CutSelect;

import java.sql.ResultSet;
import java.sql.SQLException;

/// Runs queries over the relations that a statement has so far, and makes further ones.
public interface GivenQueries {
    interface Reader<T> {
        T read(ResultSet rows) throws SQLException;
    }

    /// Makes the relation of a piece that needs no constants, until that is made again.
    void load(CutSelect.Piece piece) throws InterruptedException;

    /// @param sql names relations as DuckDB prints them
    <T> T run(String sql, Reader<T> reader) throws InterruptedException;
}
