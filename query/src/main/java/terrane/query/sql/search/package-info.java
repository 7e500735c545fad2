/// The conditions of full-text search.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.search;
