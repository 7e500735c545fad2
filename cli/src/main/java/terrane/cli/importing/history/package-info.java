/// What the sources of `terrane import` share that bring the history of another database.
@NullMarked
package terrane.cli.importing.history;

import org.jspecify.annotations.NullMarked;
