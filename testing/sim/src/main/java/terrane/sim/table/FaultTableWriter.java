package terrane.sim.table;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes `docs/testing/fault-table.md` from the results of all cells.
///
/// A cell shows the ends that the protocol allows, not the one that this seed led to. So the text
/// changes only with a result or the protocol, not with the order of threads.
public final class FaultTableWriter {
    private final Map<FaultCase, Boolean> verdicts = new LinkedHashMap<>();
    private final List<RealProcessResult> tried;
    private final List<String> lines = new ArrayList<>();

    private FaultTableWriter(Collection<FaultCase> broken, List<RealProcessResult> tried) {
        this.tried = List.copyOf(tried);
        FaultTable.cells().forEach(cell -> verdicts.put(cell, !broken.contains(cell)));
    }

    /// @param broken the simulated cells that do not hold
    /// @param tried results of cells with real processes
    public static String of(Collection<FaultCase> broken, List<RealProcessResult> tried) {
        var document = new FaultTableWriter(broken, tried);
        document.writeIntroduction();
        document.writeSimulated();
        document.writeNotApplicable();
        document.writeRealProcesses();
        return String.join("\n", document.lines) + "\n";
    }

    private void add(String... more) {
        lines.addAll(List.of(more));
    }

    private void writeIntroduction() {
        long good = verdicts.values().stream().filter(held -> held).count();
        add(
                """
                # The fault table

                `FaultTableTest` writes this document; do not edit it. To write it again: `mvn test
                -pl testing/sim -am -Dtest=FaultTableTest -Dsurefire.failIfNoSpecifiedTests=false
                -Dterrane.fault-table=write`.

                The table has a cell for every state of a
                [migration](../protocols/region-migration.md) × every role × every fault. Each cell
                is a [simulated](simulation.md) cluster of three metasrvs, three datanodes and two
                frontends. Clients write and read, and the fault happens exactly when the migration
                is in that state. Then the fault ends. Within %s of simulated time every region
                must have a leader that serves it. No acknowledged row may be lost, no row may be
                doubled, invented or stale, and clients must read the rows that the log holds.

                **%d cells; %d hold, %d do not.**

                A cell shows how the protocol lets the migration end, and the run must end so:
                **C** completed by a handover; **B** rolled back, and the source never stopped
                leading; **R** reclaimed, by either datanode. There are several letters where
                events race. **✗** marks a cell that does not hold.

                *Short* is %s and *long* is %s; a fault without a length is long. The lease is 3 s.
                """
                        .formatted(
                                seconds(FaultCaseRun.SETTLE_TIMEOUT),
                                verdicts.size(),
                                good,
                                verdicts.size() - good,
                                seconds(InjectedFault.SHORT),
                                seconds(InjectedFault.LONG)));
    }

    private static String seconds(Duration duration) {
        return duration.toSeconds() + " s";
    }

    private void writeSimulated() {
        var state = "";
        for (var moment : FaultMoment.values()) {
            if (!state.equals(moment.state())) {
                state = moment.state();
                add("## " + state, "");
            }
            add("At that moment: " + moment.text() + ".", "");
            add(row("", Stream.of(Fault.values()).map(Fault::text)));
            add(row("---", Stream.of(Fault.values()).map(fault -> "---")));
            for (var role : FaultTarget.values()) {
                add(
                        row(
                                role.text(),
                                Stream.of(Fault.values()).map(fault -> text(moment, role, fault))));
            }
            add("");
        }
    }

    private static String row(String first, Stream<String> others) {
        return Stream.concat(Stream.of(first), others)
                .collect(Collectors.joining(" | ", "| ", " |"));
    }

    private String text(FaultMoment moment, FaultTarget role, Fault fault) {
        var cell = new FaultCase(moment, role, fault);
        var held = verdicts.get(cell);
        if (held == null) {
            return "–";
        }
        return letters(ExpectedEnds.of(cell)) + (held ? "" : " ✗");
    }

    private static String letters(Collection<MigrationEnd> ends) {
        return ends.stream()
                .map(end ->
                        switch (end) {
                            case COMPLETED -> "C";
                            case ROLLED_BACK -> "B";
                            case RECLAIMED -> "R";
                        })
                .collect(Collectors.joining(" "));
    }

    private void writeNotApplicable() {
        add("## Faults that do not apply", "");
        add("| role | fault | why |", "| --- | --- | --- |");
        for (var role : FaultTarget.values()) {
            for (var fault : Fault.values()) {
                FaultTable.whyNotApplicable(role, fault)
                        .ifPresent(why ->
                                add("| %s | %s | %s |".formatted(role.text(), fault.text(), why)));
            }
        }
        add(
                """

                The source stops and sends the fence in one critical section, so these are one
                moment. In Reclaiming the source lives, is cut off from the log, and its fence is
                in flight. In RolledBack the migration was cancelled.
                """);
    }

    private void writeRealProcesses() {
        add(
                """
                ## With real processes

                These cells also ran with three metasrvs, three datanodes, a frontend and Kafka,
                each in its own process. `FaultTableE2E` kills a process with `kill -9`, or stops
                it for longer than a lease. `FaultTableCutsE2E` gives each process a network of its
                own and cuts one off from all others for as long. Five cells run with every
                build, and all of them with `bin/verify --soak`; a cell that does not hold fails
                the build. The dates say when a result was last saved here, not when the cell last
                ran.

                | state | role | fault | ended | on |
                | --- | --- | --- | --- | --- |\
                """);
        tried.forEach(each -> add(text(each)));
        add("", "%d cells; all hold.".formatted(tried.size()));
    }

    private static String text(RealProcessResult each) {
        var cell = each.cell();
        return "| %s: %s | %s | %s | %s | %s |"
                .formatted(
                        cell.moment().state(),
                        cell.moment().text(),
                        cell.role().text(),
                        cell.fault().text(),
                        each.end().text(),
                        each.day());
    }
}
