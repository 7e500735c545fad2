import picocli.CommandLine;

/// Prints the commands, flags and settings of the Terrane on the class path, one in each line. The
/// script `record` runs it with the jars of a release.
void main() throws Exception {
    var method =
            Arrays.stream(Class.forName("terrane.cli.Terrane").getDeclaredMethods())
                    .filter(each -> each.getReturnType() == CommandLine.class)
                    .filter(each -> each.getParameterCount() == 1)
                    .findFirst()
                    .orElseThrow();
    method.setAccessible(true);
    print((CommandLine) method.invoke(null, new Object[1]));
}

void print(CommandLine line) {
    var command = line.getCommandSpec();
    IO.println(command.qualifiedName());
    for (var argument : command.args()) {
        var names =
                argument instanceof CommandLine.Model.OptionSpec option
                        ? List.of(option.names())
                        : List.of("#" + ((CommandLine.Model.PositionalParamSpec) argument).index());
        var type = argument.auxiliaryTypes()[0];
        var values =
                type.isEnum() ? Arrays.toString(type.getEnumConstants()) : type.getSimpleName();
        for (var name : argument.hidden() ? List.<String>of() : names) {
            IO.println(
                    String.join(
                            "\t",
                            command.qualifiedName(),
                            name,
                            argument.arity().toString(),
                            argument.required() ? "required" : "optional",
                            values));
        }
    }
    new TreeMap<>(line.getSubcommands()).values().forEach(this::print);
}
