/// `terrane bench import`: the time and memory of an import, beside line protocol with the same
/// rows.
@NullMarked
package terrane.cli.importing.bench;

import org.jspecify.annotations.NullMarked;
