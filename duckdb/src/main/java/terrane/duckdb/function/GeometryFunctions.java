package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BOOLEAN;
import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import static terrane.duckdb.function.Arguments.decimal;
import static terrane.duckdb.function.Arguments.quoted;
import static terrane.duckdb.function.Arguments.refused;

import com.google.common.geometry.S2LatLng;

import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Point;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;
import org.locationtech.jts.operation.relateng.TopologyPredicate;

import java.sql.Connection;
import java.sql.SQLException;

/// Measures and relations of geometries in well-known text, whose x is the longitude.
final class GeometryFunctions {
    /// The mean radius by the IUGG.
    private static final double EARTH_METRES = 6_371_008.8;

    /// The reader recurses into collections.
    private static final int DEPTH_MAX = 32;

    /// A geometry that gets an index of its edges when a second row asks for it.
    private static final class Shape {
        private final Geometry geometry;
        private boolean isUsed;
        private @Nullable RelateNG prepared;

        Shape(Geometry geometry) {
            this.geometry = geometry;
        }

        boolean relate(Shape other, TopologyPredicate predicate) {
            if (!isUsed) {
                isUsed = true;
                return RelateNG.relate(geometry, other.geometry, predicate);
            }
            if (prepared == null) {
                prepared = RelateNG.prepare(geometry);
            }
            return prepared.evaluate(other.geometry, predicate);
        }
    }

    private GeometryFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("wkt_point_from_latlng", VARCHAR, DOUBLE, DOUBLE)
                .register(
                        c,
                        row -> "POINT(" + decimal(row.real(1)) + " " + decimal(row.real(0)) + ")");
        new Signature("st_area", DOUBLE, VARCHAR).register(c, row -> shape(row, 0).getArea());
        new Signature("st_distance", DOUBLE, VARCHAR, VARCHAR)
                .register(c, row -> shape(row, 0).distance(shape(row, 1)));
        new Signature("st_distance_sphere_m", DOUBLE, VARCHAR, VARCHAR)
                .register(c, GeometryFunctions::sphereDistance);
        new Signature("st_contains", BOOLEAN, VARCHAR, VARCHAR)
                .register(
                        c,
                        row -> relate(row, RelatePredicate.contains(), RelatePredicate.within()));
        new Signature("st_within", BOOLEAN, VARCHAR, VARCHAR)
                .register(
                        c,
                        row -> relate(row, RelatePredicate.within(), RelatePredicate.contains()));
        new Signature("st_intersects", BOOLEAN, VARCHAR, VARCHAR)
                .register(
                        c,
                        row ->
                                relate(
                                        row,
                                        RelatePredicate.intersects(),
                                        RelatePredicate.intersects()));
    }

    /// @param converse holds of the second geometry and the first if the predicate does of these
    private static boolean relate(
            Arguments row, TopologyPredicate predicate, TopologyPredicate converse) {
        var first = row.parsed(0, Shape.class, GeometryFunctions::read);
        var second = row.parsed(1, Shape.class, GeometryFunctions::read);
        return first.geometry.getNumPoints() >= second.geometry.getNumPoints()
                ? first.relate(second, predicate)
                : second.relate(first, converse);
    }

    private static double sphereDistance(Arguments row) {
        if (shape(row, 0) instanceof Point from
                && shape(row, 1) instanceof Point to
                && !from.isEmpty()
                && !to.isEmpty()) {
            var start = S2LatLng.fromDegrees(from.getY(), from.getX());
            return start.getDistance(S2LatLng.fromDegrees(to.getY(), to.getX())).radians()
                    * EARTH_METRES;
        }
        throw refused("st_distance_sphere_m takes two points; use st_distance for other shapes");
    }

    private static Geometry shape(Arguments row, int position) {
        return row.parsed(position, Shape.class, GeometryFunctions::read).geometry;
    }

    private static Shape read(String text) {
        int depth = 0;
        for (int i = 0; i < text.length(); i++) {
            depth += text.charAt(i) == '(' ? 1 : text.charAt(i) == ')' ? -1 : 0;
            if (depth > DEPTH_MAX) {
                throw refused("a geometry may have at most %d brackets open", DEPTH_MAX);
            }
        }
        try {
            return new Shape(new WKTReader().read(text));
        } catch (ParseException | IllegalArgumentException e) {
            throw refused(
                    "%s is no geometry (%s); write one like 'POINT(13.4 52.5)'",
                    quoted(text), String.valueOf(e.getMessage()));
        }
    }
}
