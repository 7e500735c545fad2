/// `terrane recover`: the commands, and what they print. `terrane.engine.recovery` does the work.
@org.jspecify.annotations.NullMarked
package terrane.cli.recover;
