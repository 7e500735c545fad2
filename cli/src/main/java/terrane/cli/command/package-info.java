/// What operators type: `terrane region`, `procedure`, `node`, `balance`, `user` and `maintenance`,
/// and the options by which all commands connect. They use the same HTTP API as every other client.
@NullMarked
package terrane.cli.command;

import org.jspecify.annotations.NullMarked;
