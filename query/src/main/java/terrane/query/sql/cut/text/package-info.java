/// Searches in texts, as the patterns of `LIKE` that a scan tests. These never leave out a text
/// that the search finds.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut.text;
