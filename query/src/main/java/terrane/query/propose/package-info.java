/// Proposes a table for a user's files from all their rows, for `terrane import` and the console.
/// Where a value is ambiguous it refuses, and names the flag that decides.
@org.jspecify.annotations.NullMarked
package terrane.query.propose;
