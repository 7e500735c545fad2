/// Runs the text files of `resources/cases` and the property tests of SQL against a whole cluster
/// in this JVM. `docs/testing/cases.md` describes the files.
@NullMarked
package terrane.cli.cases;

import org.jspecify.annotations.NullMarked;
