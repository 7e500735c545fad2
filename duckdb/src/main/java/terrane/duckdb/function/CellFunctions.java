package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.HUGEINT;
import static org.duckdb.DuckDBColumnType.INTEGER;
import static org.duckdb.DuckDBColumnType.UBIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import ch.hsr.geohash.GeoHash;

import com.google.common.geometry.S2CellId;
import com.google.common.geometry.S2LatLng;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;

/// Cells of the rectangular grids: geohash and S2. A number that is no cell of S2 gives null.
final class CellFunctions {
    private CellFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("geohash", VARCHAR, DOUBLE, DOUBLE, DOUBLE)
                .register(c, row -> geohash(row).toBase32());
        new Signature("__geohash_neighbours", VARCHAR, DOUBLE, DOUBLE, DOUBLE)
                .register(c, CellFunctions::neighbours);
        new Signature("s2_latlng_to_cell", UBIGINT, DOUBLE, DOUBLE)
                .register(
                        c,
                        row ->
                                S2CellId.fromLatLng(
                                                S2LatLng.fromDegrees(
                                                        row.latitude(0), row.longitude(1)))
                                        .id());
        new Signature("s2_cell_level", INTEGER, HUGEINT)
                .register(c, row -> cell(row).isValid() ? cell(row).level() : null);
        new Signature("s2_cell_to_token", VARCHAR, HUGEINT)
                .register(c, row -> cell(row).isValid() ? cell(row).toToken() : null);
        new Signature("s2_cell_parent", UBIGINT, HUGEINT, DOUBLE)
                .register(c, CellFunctions::parent);
    }

    private static GeoHash geohash(Arguments row) {
        int length = row.integer(2, "the length of a geohash", 1, 12);
        return GeoHash.withCharacterPrecision(row.latitude(0), row.longitude(1), length);
    }

    /// From north against the clock. The library goes with it.
    private static List<String> neighbours(Arguments row) {
        var around = geohash(row).getAdjacent();
        return IntStream.range(0, around.length)
                .mapToObj(i -> around[Math.floorMod(-i, around.length)].toBase32())
                .toList();
    }

    private static S2CellId cell(Arguments row) {
        return new S2CellId(row.bits(0));
    }

    private static @Nullable Long parent(Arguments row) {
        var cell = cell(row);
        int level = row.integer(1, "a level of S2", 0, S2CellId.MAX_LEVEL);
        return cell.isValid() && level <= cell.level() ? cell.parent(level).id() : null;
    }
}
