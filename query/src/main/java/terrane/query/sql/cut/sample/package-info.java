/// Lets scans draw random rows. Each row has the same chance, whichever region has it.
@NullMarked
package terrane.query.sql.cut.sample;

import org.jspecify.annotations.NullMarked;
