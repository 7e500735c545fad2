/// Executes SQL statements: sends changes of tables to the metasrv, and has rows read and written.
///
/// The statements of one text run in order, and the first failure ends it. After a change of a
/// table, this frontend knows the change before it replies.
@NullMarked
package terrane.frontend.statement;

import org.jspecify.annotations.NullMarked;
