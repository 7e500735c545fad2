/// The program of `bin/lint`. It checks all modules in one JVM (decision 0122).
@NullMarked
package terrane.lint;

import org.jspecify.annotations.NullMarked;
