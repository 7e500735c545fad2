package terrane.query.sql.distribute;

import java.util.Optional;

/// A SELECT that several datanodes and the frontend run together.
///
/// @param datanodeSql each datanode runs it over the rows of its own regions. It reads the relation
///   of the `SelectPlan`
/// @param frontendSql the frontend runs it over all results of the datanodes, which are in the
///   relation [#RESULTS]. Empty if the results one after the other are the result of the SELECT
public record DistributedSelect(String datanodeSql, Optional<String> frontendSql) {
    public static final String RESULTS = "__terrane_results";
}
