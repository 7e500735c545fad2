package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BIGINT;
import static org.duckdb.DuckDBColumnType.BOOLEAN;
import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.HUGEINT;
import static org.duckdb.DuckDBColumnType.INTEGER;
import static org.duckdb.DuckDBColumnType.UBIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import static terrane.duckdb.function.Arguments.refused;

import com.google.common.base.Suppliers;
import com.uber.h3core.H3Core;
import com.uber.h3core.LengthUnit;
import com.uber.h3core.exceptions.H3Exception;
import com.uber.h3core.util.LatLng;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Cells of the hexagonal grid H3.
final class H3Functions {
    /// A row's list is on the heap, at about 50 bytes for each cell.
    private static final int CELLS_MAX = 1_000_000;

    /// A disk of this radius has just under [#CELLS_MAX] cells.
    private static final int RADIUS_MAX = 576;

    private static final Pattern CELL = Pattern.compile("[0-9a-fA-F]{15}|[0-9]{18}");
    private static final Pattern SEPARATORS = Pattern.compile("[\\[\\], ']+");

    /// The library is unpacked and loaded when a query first needs it.
    private static final Supplier<H3Core> LIBRARY = Suppliers.memoize(H3Functions::load);

    private H3Functions() {}

    private static H3Core load() {
        try {
            return H3Core.newInstance();
        } catch (IOException | UnsatisfiedLinkError e) {
            throw refused(
                    "the library of H3 cannot be loaded (%s); give Java a temporary directory in"
                            + " which it may write and execute files",
                    e);
        }
    }

    private static H3Core h3() {
        return LIBRARY.get();
    }

    static void register(Connection c) throws SQLException {
        new Signature("h3_latlng_to_cell", UBIGINT, DOUBLE, DOUBLE, DOUBLE)
                .register(c, H3Functions::cellAt);
        new Signature("h3_latlng_to_cell_string", VARCHAR, DOUBLE, DOUBLE, DOUBLE)
                .register(c, row -> Long.toHexString(cellAt(row)));
        new Signature("h3_cell_to_string", VARCHAR, HUGEINT)
                .register(c, row -> Long.toHexString(cell(row, 0)));
        new Signature("h3_string_to_cell", UBIGINT, VARCHAR).register(c, row -> parse(row.text(0)));
        new Signature("__h3_center", VARCHAR, HUGEINT)
                .register(c, row -> List.of(center(row, 0).lat, center(row, 0).lng));
        new Signature("h3_cell_resolution", INTEGER, HUGEINT)
                .register(c, row -> h3().getResolution(cell(row, 0)));
        new Signature("h3_cell_base", INTEGER, HUGEINT)
                .register(c, row -> h3().getBaseCellNumber(cell(row, 0)));
        new Signature("h3_cell_is_pentagon", BOOLEAN, HUGEINT)
                .register(c, row -> h3().isPentagon(cell(row, 0)));
        new Signature("__h3_contains", BOOLEAN, VARCHAR, VARCHAR)
                .register(c, row -> contains(row.text(0), parse(row.text(1))));
        registerHierarchy(c);
        registerDistances(c);
    }

    /// A cell has no parent at a finer resolution, and no child at a coarser one.
    private static void registerHierarchy(Connection c) throws SQLException {
        new Signature("h3_cell_parent", UBIGINT, HUGEINT, DOUBLE)
                .register(
                        c,
                        row ->
                                finer(row) > 0
                                        ? null
                                        : h3().cellToParent(cell(row, 0), resolution(row, 1)));
        new Signature("h3_cell_to_child_pos", UBIGINT, HUGEINT, DOUBLE)
                .register(
                        c,
                        row ->
                                finer(row) > 0
                                        ? null
                                        : h3().cellToChildPos(cell(row, 0), resolution(row, 1)));
        new Signature("h3_cell_to_children_size", UBIGINT, HUGEINT, DOUBLE)
                .register(c, H3Functions::childCount);
        new Signature("__h3_children", VARCHAR, HUGEINT, DOUBLE).register(c, H3Functions::children);
        new Signature("h3_child_pos_to_cell", UBIGINT, HUGEINT, HUGEINT, DOUBLE)
                .register(
                        c,
                        grid(
                                row ->
                                        h3().childPosToCell(
                                                        row.bits(0),
                                                        cell(row, 1),
                                                        resolution(row, 2)),
                                "the cell has no child at this position and resolution"));
    }

    private static void registerDistances(Connection c) throws SQLException {
        String far = "the cells must have one resolution, and no pentagon may lie between them";
        new Signature("__h3_disk", VARCHAR, HUGEINT, DOUBLE)
                .register(
                        c,
                        row ->
                                h3().gridDisk(
                                                cell(row, 0),
                                                row.integer(1, "a radius", 0, RADIUS_MAX)));
        new Signature("h3_grid_distance", BIGINT, HUGEINT, HUGEINT)
                .register(c, grid(row -> h3().gridDistance(cell(row, 0), cell(row, 1)), far));
        new Signature("__h3_path", VARCHAR, HUGEINT, HUGEINT)
                .register(c, grid(H3Functions::path, far));
        new Signature("h3_distance_sphere_km", DOUBLE, HUGEINT, HUGEINT)
                .register(
                        c,
                        row ->
                                h3().greatCircleDistance(
                                                center(row, 0), center(row, 1), LengthUnit.km));
        new Signature("h3_distance_degree", DOUBLE, HUGEINT, HUGEINT)
                .register(
                        c,
                        row -> {
                            var from = center(row, 0);
                            var to = center(row, 1);
                            return Math.hypot(from.lat - to.lat, from.lng - to.lng);
                        });
    }

    private static Signature.Body grid(Signature.Body body, String failure) {
        return row -> {
            try {
                return body.apply(row);
            } catch (H3Exception e) {
                throw refused("%s; code=%d", failure, e.getCode());
            }
        };
    }

    private static long cellAt(Arguments row) {
        return h3().latLngToCell(row.latitude(0), row.longitude(1), resolution(row, 2));
    }

    private static int resolution(Arguments row, int position) {
        return row.integer(position, "a resolution of H3", 0, 15);
    }

    /// By how many steps the second argument is finer than the cell.
    private static int finer(Arguments row) {
        return resolution(row, 1) - h3().getResolution(cell(row, 0));
    }

    private static long cell(Arguments row, int position) {
        return checked(row.bits(position));
    }

    private static LatLng center(Arguments row, int position) {
        return h3().cellToLatLng(cell(row, position));
    }

    private static long checked(long cell) {
        if (!h3().isValidCell(cell)) {
            throw refused(
                    "%s is no cell of H3; get one from h3_latlng_to_cell",
                    Long.toUnsignedString(cell));
        }
        return cell;
    }

    /// Every cell has 15 hexadecimal or 18 decimal digits.
    private static long parse(String text) {
        if (!CELL.matcher(text).matches()) {
            throw refused(
                    "%s is no cell of H3; write one like '88283082e7fffff'",
                    Arguments.quoted(text));
        }
        return checked(Long.parseLong(text, text.length() == 15 ? 16 : 10));
    }

    private static long childCount(Arguments row) {
        return finer(row) < 0 ? 0 : h3().cellToChildrenSize(cell(row, 0), resolution(row, 1));
    }

    private static List<Long> children(Arguments row) {
        checkCount(childCount(row));
        return finer(row) < 0 ? List.of() : h3().cellToChildren(cell(row, 0), resolution(row, 1));
    }

    private static List<Long> path(Arguments row) {
        checkCount(h3().gridDistance(cell(row, 0), cell(row, 1)));
        return h3().gridPathCells(cell(row, 0), cell(row, 1));
    }

    private static void checkCount(long count) {
        if (count > CELLS_MAX) {
            throw refused(
                    "the list would have %d cells, more than %d; use a coarser resolution",
                    count, CELLS_MAX);
        }
    }

    /// @param cells a list as text, or cells with commas between
    private static boolean contains(String cells, long cell) {
        int resolution = h3().getResolution(cell);
        return SEPARATORS
                .splitAsStream(cells)
                .filter(each -> !each.isEmpty() && !each.equals("NULL"))
                .mapToLong(H3Functions::parse)
                .anyMatch(each ->
                        h3().getResolution(each) <= resolution
                                && h3().cellToParent(cell, h3().getResolution(each)) == each);
    }
}
