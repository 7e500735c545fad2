package terrane.metasrv.admin;

import terrane.core.ErrorCode;
import terrane.core.IntegerParser;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.table.TableName;
import terrane.metasrv.raft.CatalogStore;

import java.util.Collections;

/// Reads and writes the names of regions. Besides its id, region 7 of the table `cpu` has the name
/// `cpu/7`; if the table is not in the database `public`, the name is `database.cpu/7`.
final class RegionParameter {
    private RegionParameter() {}

    /// Reads the parameter `region_id`.
    ///
    /// @throws TerraneException.Rejected if it is missing or malformed, or names no table
    static RegionId required(CatalogStore store, AdminRequest request) {
        return store.read(catalog -> required(catalog, request));
    }

    static RegionId required(Catalog catalog, AdminRequest request) {
        return request.required(
                "region_id", "4668629450752", (name, text) -> parse(catalog, name, text));
    }

    static RegionId parse(Catalog catalog, String parameter, String text) {
        int slash = text.lastIndexOf('/');
        if (slash < 0) {
            return RegionId.parse(parameter, text);
        }
        int dot = text.indexOf('.');
        boolean hasSchema = dot >= 0 && dot < slash;
        var name =
                new TableName(
                        TableName.CATALOG,
                        hasSchema ? text.substring(0, dot) : TableName.SCHEMA,
                        text.substring(hasSchema ? dot + 1 : 0, slash));
        var table =
                catalog.table(name)
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.TABLE_NOT_FOUND, "no such table: %s", name))
                        .table();
        int last = Collections.max(table.partitions().numbers());
        return table.id()
                .region((int) IntegerParser.parse(parameter, text.substring(slash + 1), last, "0"));
    }

    static String name(Catalog catalog, RegionId region) {
        return catalog.table(region.table())
                .map(record -> record.table().name())
                .map(name ->
                        (name.schema().equals(TableName.SCHEMA) ? "" : name.schema() + ".")
                                + name.table()
                                + "/"
                                + Integer.toUnsignedString(region.number()))
                .orElse(region.toString());
    }
}
