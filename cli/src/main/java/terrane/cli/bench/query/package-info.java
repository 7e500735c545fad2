/// Parts of `terrane bench query`: its ordinary queries, and the slow storage of `--cold`.
@org.jspecify.annotations.NullMarked
package terrane.cli.bench.query;
