/// Imports the history of real databases, and compares their answers with Terrane's.
@NullMarked
package terrane.e2e.history;

import org.jspecify.annotations.NullMarked;
