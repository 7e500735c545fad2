/// Fetches the files of queries from shared storage: many at a time, and ranges of large ones.
@org.jspecify.annotations.NullMarked
package terrane.engine.fetch;
