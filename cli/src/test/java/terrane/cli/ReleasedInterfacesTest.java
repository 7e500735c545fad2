package terrane.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Range;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.process.ShutdownHandler;
import terrane.core.time.SystemClock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// Compares commands, flags, settings and variables with the lists of each release in
/// `testing/releases/interfaces`.
class ReleasedInterfacesTest {
    static List<Path> releases() throws IOException {
        var root = Path.of(System.getProperty("terrane.root", ".."));
        try (var folders = Files.list(root.resolve("testing/releases/interfaces"))) {
            return folders.filter(Files::isDirectory).sorted().toList();
        }
    }

    /// A line of `commands.txt`.
    ///
    /// @param name a flag, or `#` and the position of a parameter
    /// @param type the name of a class, or the constants of an enum in brackets
    private record Argument(String name, Range arity, boolean isRequired, String type) {
        static Argument parse(List<String> cells) {
            return new Argument(
                    cells.get(1),
                    Range.valueOf(cells.get(2)),
                    cells.get(3).equals("required"),
                    cells.get(4));
        }

        boolean isNamed(ArgSpec today) {
            return today instanceof OptionSpec option
                    ? List.of(option.names()).contains(name)
                    : name.equals("#" + ((PositionalParamSpec) today).index());
        }

        boolean isTakenBy(ArgSpec today) {
            var now = today.auxiliaryTypes()[0];
            var constants = Arrays.toString(now.getEnumConstants()).split("\\W+");
            boolean takesValues =
                    !now.isEnum() || List.of(constants).containsAll(List.of(type.split("\\W+")));
            return isNamed(today)
                    && takesValues
                    && today.arity().min() <= arity.min()
                    && today.arity().max() >= arity.max();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyCommandTakesItsFlagsAndNeedsNoNewOnes(Path release) throws IOException {
        var released = new LinkedHashMap<String, List<Argument>>();
        for (var line : Files.readAllLines(release.resolve("commands.txt"))) {
            var cells = List.of(line.split("\t", -1));
            var arguments = released.computeIfAbsent(cells.getFirst(), _ -> new ArrayList<>());
            if (cells.size() > 1) {
                arguments.add(Argument.parse(cells));
            }
        }
        var terrane = Terrane.commands(ShutdownHandler.withoutSignals(new SystemClock()));

        var broken = new ArrayList<String>();
        released.forEach((name, arguments) -> broken.addAll(compare(terrane, name, arguments)));

        assertThat(released).hasSizeGreaterThan(20);
        assertThat(broken).isEmpty();
    }

    private static List<String> compare(CommandLine terrane, String name, List<Argument> released) {
        var command = terrane;
        for (var word : Arrays.stream(name.split(" ", -1)).skip(1).toList()) {
            command = command.getSubcommands().get(word);
            if (command == null) {
                return List.of(name + " is gone");
            }
        }
        var today = command.getCommandSpec().args();
        var broken = new ArrayList<String>();
        released.stream()
                .filter(argument -> today.stream().noneMatch(argument::isTakenBy))
                .forEach(argument -> broken.add(name + " does not take " + argument));
        today.stream()
                .filter(now -> now.required() && now.group() == null)
                .filter(now ->
                        released.stream().noneMatch(was -> was.isRequired() && was.isNamed(now)))
                .forEach(now -> broken.add(name + " now needs " + now));
        return Collections.unmodifiableList(broken);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everySettingComesFromAFileAVariableAndAFlag(Path release, @TempDir Path folder)
            throws IOException {
        var keys = Files.readAllLines(release.resolve("settings.txt"));
        assertThat(keys).hasSizeGreaterThan(30);
        for (var key : keys) {
            var file = Files.writeString(folder.resolve("terrane.conf"), key + " = given");
            var variable = "TERRANE_" + key.toUpperCase(Locale.ROOT).replace('.', '_');

            assertThat(
                            List.of(
                                    Settings.load(List.of(file), Map.of(), List.of()),
                                    Settings.load(List.of(), Map.of(variable, "given"), List.of()),
                                    Settings.load(List.of(), Map.of(), List.of(key + "=given"))))
                    .as(key)
                    .map((Function<Settings, List<String>>) ReleasedInterfacesTest::values)
                    .allSatisfy(values -> assertThat(values).contains("given"));
        }
    }

    private static List<String> values(Settings settings) {
        return Arrays.stream(SettingKey.values()).map(settings::text).toList();
    }
}
