package terrane.duckdb.function;

import java.sql.Connection;
import java.sql.SQLException;

/// All families of functions that are written in Java.
public final class JavaFunctions {
    private JavaFunctions() {}

    /// Makes them known to all connections of a database.
    public static void register(Connection connection) throws SQLException {
        TimeFunctions.register(connection);
        SketchFunctions.register(connection);
        PartialFunctions.register(connection);
        NativeHistogramFunctions.register(connection);
        H3Functions.register(connection);
        CellFunctions.register(connection);
        GeometryFunctions.register(connection);
        AddressFunctions.register(connection);
        TextFunctions.register(connection);
        PatternFunctions.register(connection);
    }
}
