/// Sorts rows that came late, twice or with deletes, and finds the versions that count. It decides
/// from the times alone, once for all fields, and reads no source itself.
@org.jspecify.annotations.NullMarked
package terrane.engine.merge;
