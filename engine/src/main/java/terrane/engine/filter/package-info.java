/// Filters of pieces that are tested in whole pages, before any row is loaded, and their tests of
/// texts. None of them can fail.
@org.jspecify.annotations.NullMarked
package terrane.engine.filter;
