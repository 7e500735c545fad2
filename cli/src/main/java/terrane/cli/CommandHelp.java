package terrane.cli;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/// Makes help short to read: `terrane --help` lists the commands by what people want to do, and the
/// first line of a command's help names only what it needs.
final class CommandHelp {
    private static final int NAME_WIDTH = 15;

    /// @param heading what people want to do
    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS =
            List.of(
                    new Group("To begin", List.of("demo", "up", "sql", "import")),
                    new Group(
                            "To operate a cluster",
                            List.of("node", "region", "balance", "maintenance", "procedure")),
                    new Group(
                            "To keep data",
                            List.of("snapshot", "backup", "storage", "upgrade", "recover")),
                    new Group("To keep strangers out", List.of("user", "cert")),
                    new Group(
                            "To run a cluster on several machines",
                            List.of("metasrv", "datanode", "frontend", "broker", "service")),
                    new Group("To measure", List.of("bench")));

    private CommandHelp() {}

    static void improve(CommandLine terrane) {
        terrane.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandHelp::commands);
        terrane.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        terrane.getSubcommands().values().forEach(CommandHelp::shortenSynopsis);
    }

    private static String commands(Help help) {
        var text = new StringBuilder();
        int width = help.commandSpec().usageMessage().width();
        for (var group : GROUPS) {
            var table =
                    TextTable.forColumns(
                            help.colorScheme(),
                            new Column(NAME_WIDTH, 2, Overflow.SPAN),
                            new Column(width - NAME_WIDTH, 0, Overflow.WRAP));
            for (var name : group.commands()) {
                var command = Objects.requireNonNull(help.subcommands().get(name), name);
                var usage = command.commandSpec().usageMessage();
                table.addRowValues(name, usage.description()[0]);
            }
            text.append(System.lineSeparator()).append(group.heading()).append(':');
            text.append(System.lineSeparator()).append(table);
        }
        return text.toString();
    }

    private static void shortenSynopsis(CommandLine command) {
        var spec = command.getCommandSpec();
        if (command.getSubcommands().isEmpty()) {
            spec.usageMessage().customSynopsis(synopsis(spec));
        }
        command.getSubcommands().values().forEach(CommandHelp::shortenSynopsis);
    }

    /// For example `terrane region migrate [OPTIONS] --from=PEER --to=PEER REGION`.
    private static String synopsis(CommandSpec spec) {
        var words = new ArrayList<>(List.of(spec.qualifiedName(), "[OPTIONS]"));
        spec.options().stream()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> words.add(option.longestName() + "=" + option.paramLabel()));
        spec.argGroups().stream()
                .filter(group -> group.multiplicity().min() > 0)
                .forEach(group -> words.add(choice(group)));
        spec.positionalParameters().stream()
                .filter(parameter -> parameter.group() == null)
                .forEach(parameter ->
                        words.add(
                                parameter.arity().min() == 0
                                        ? "[%s]".formatted(parameter.paramLabel())
                                        : parameter.paramLabel()));
        return String.join(" ", words);
    }

    /// For example `(REGION | --all)`.
    private static String choice(ArgGroupSpec group) {
        return group.args().stream()
                .map(argument ->
                        argument instanceof OptionSpec option
                                ? option.longestName()
                                : argument.paramLabel())
                .collect(Collectors.joining(" | ", "(", ")"));
    }
}
