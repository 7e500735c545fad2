/// Deletes the samples of the series that selectors name, as a DELETE deletes rows: by their keys.
@org.jspecify.annotations.NullMarked
package terrane.frontend.statement.series;
