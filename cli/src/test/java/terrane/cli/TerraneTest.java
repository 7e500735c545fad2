package terrane.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import terrane.cli.process.ExitCode;
import terrane.cli.process.ShutdownHandler;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class TerraneTest {
    private final StringWriter out = new StringWriter();

    private CommandLine commands() {
        return Terrane.commands(ShutdownHandler.withoutSignals(new SystemClock()))
                .setOut(new PrintWriter(out, true));
    }

    private static void collect(CommandLine line, List<CommandLine> into) {
        into.add(line);
        line.getSubcommands().values().forEach(each -> collect(each, into));
    }

    @Test
    void helpOfEveryCommandListsTheExitCodes() {
        var all = new ArrayList<CommandLine>();
        collect(commands(), all);

        assertThat(all).hasSizeGreaterThan(14);
        assertThat(all)
                .allSatisfy(line -> {
                    assertThat(line.isUsageHelpRequested()).isFalse();
                    assertThat(line.getUsageMessage())
                            .contains("Exit codes:")
                            .doesNotContain("%n", "%%");
                });
    }

    @Test
    void helpListsEveryCommandAndWhatItNeeds() {
        var line = commands();
        assertThat(line.getSubcommands().keySet())
                .allSatisfy(name -> assertThat(line.getUsageMessage()).contains("  " + name + " "));
        assertThat(line.execute("region", "migrate", "--help")).isZero();
        assertThat(line.execute("storage", "verify", "--help")).isZero();
        assertThat(out.toString())
                .contains("terrane region migrate [OPTIONS] --from=PEER --to=PEER REGION")
                .contains("terrane storage verify [OPTIONS] (REGION | --all)");
    }

    @Test
    void aCommandIsTheSameWithoutTheOthers() {
        var handler = ShutdownHandler.withoutSignals(new SystemClock());
        commands()
                .getSubcommands()
                .forEach((name, command) -> {
                    var alone = Terrane.commandsFor(List.of(name), handler).getSubcommands();
                    assertThat(command.getCommandName()).isEqualTo(name);
                    assertThat(alone.values())
                            .extracting(CommandLine::getUsageMessage)
                            .containsExactly(command.getUsageMessage());
                });
        assertThat(Terrane.commandsFor(List.of("regoin"), handler).getSubcommands())
                .containsKey("region");
    }

    @Test
    void helpOfARoleListsItsSettings() {
        assertThat(commands().execute("datanode", "--help")).isZero();

        assertThat(out.toString())
                .contains("datanode.rpc.bind = 127.0.0.1:4101")
                .contains("storage.kind = local")
                .contains("metasrv.members")
                .doesNotContain("broker.port");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense",
                "region",
                "region migrate",
                "region migrate 1 --from 0",
                "region migrate 1 --from 0 --to 1 --replay-timeout 5",
                "region migrate x --from 0 --to 1",
                "region split",
                "region split x",
                "region split 1 --timeout 5",
                "region merge 1",
                "region merge 1 x",
                "region change-wal 1 --max-pause soon",
                "bench split --rounds 0",
                "bench split --load 101",
                "bench partitions --regions 1",
                "procedure show",
                "metasrv backup",
                "metasrv restore",
                "up --metasrvs two",
                "up --metasrvs +3 --data target/never",
                "up --datanodes \u0663 --data target/never",
                "demo --moves 0",
                "demo --moves \u0663 --data target/never",
                "region migrate \u0661 --from 0 --to 1",
                "sql -e ;",
                "sql -e --;",
                "sql -e /**/",
                "up --metasrvs 2 --data target/never",
                "up --data pom.xml/below-a-file",
                "demo --data pom.xml/below-a-file",
                "datanode --config target/no-such-file",
                "datanode --config target/test-classes",
                "sql --output xml -e x",
                "storage",
                "storage inspect",
                "storage inspect x --set storage.local.folder=target",
                "storage inspect 1 --set storage.local.folder=target/never",
                "storage verify",
                "storage verify 1 --all",
                "storage verify 1",
                "service install nonsense",
                "service install datanode --set datanode.name=1",
                "service install datanode",
                "datanode --set datanode.name=1",
                "sql --frontend nowhere -e x"
            })
    void wrongUsageIsExitCodeTwo(String arguments) {
        assertThat(commands().execute(arguments.split(" ", -1))).isEqualTo(ExitCode.USAGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sql --frontend 127.0.0.1:1 -e x",
                "region list --frontend 127.0.0.1:1",
                "node list --frontend 127.0.0.1:1",
                "procedure list --metasrv 127.0.0.1:1",
                "metasrv backup --metasrv 127.0.0.1:1 target/never",
                "region migrate 1 --from 0 --to 1 --metasrv 127.0.0.1:1"
            })
    void unreachableServerIsExitCodeThree(String arguments) {
        assertThat(commands().execute(arguments.split(" ", -1))).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void everyFailureHasItsExitCode() {
        assertThat(ExitCode.of(TerraneException.rejected(ErrorCode.TABLE_NOT_FOUND, "x"))).isOne();
        assertThat(ExitCode.of(TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "x")))
                .isEqualTo(2);
        assertThat(ExitCode.of(TerraneException.unavailable(ErrorCode.UNREACHABLE, "x")))
                .isEqualTo(3);
        assertThat(
                        ExitCode.of(
                                new TerraneException.Unavailable(
                                        ErrorCode.TIMED_OUT, "x", Duration.ZERO, null)))
                .isEqualTo(3);
        assertThat(ExitCode.of(TerraneException.uncertain(ErrorCode.OUTCOME_UNKNOWN, "x"))).isOne();
    }
}
