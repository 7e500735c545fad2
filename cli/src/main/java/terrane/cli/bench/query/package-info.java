/// Parts of `terrane bench query`: its ordinary queries, and the slow storage of `--cold`. Also
/// `terrane bench wide`, `devices` and `logs`.
@org.jspecify.annotations.NullMarked
package terrane.cli.bench.query;
