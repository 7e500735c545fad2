/// `terrane sql`: reads statements from a terminal, a file or the command line, and runs them.
@NullMarked
package terrane.cli.shell;

import org.jspecify.annotations.NullMarked;
