package terrane.metasrv.migration;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;

import org.junit.jupiter.api.Test;

import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.core.migration.MigrationPlan.Limits;
import terrane.core.migration.MigrationState.Finished;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/// Crashes the metasrv before each commit, after each commit and after each instruction, in a run
/// of its own, and lets another metasrv continue. In the end exactly one node must lead the region.
class MigrationCrashTest {
    /// No migration takes more steps than this. The test ends at the first run without a crash.
    private static final int STEPS_MAX = 60;

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// Counts steps and crashes at one of them.
    private static final class CrashPoint {
        private int left;

        CrashPoint(int steps) {
            left = steps;
        }

        synchronized void step() {
            if (left-- == 0) {
                throw new Crash();
            }
        }

        synchronized boolean isReached() {
            return left < 0;
        }
    }

    private record CrashingStore(CatalogStore store, CrashPoint crashPoint)
            implements CatalogStore {
        @Override
        public void close() {
            store.close();
        }

        @Override
        public ChangeResult commit(Change change) throws InterruptedException {
            crashPoint.step();
            var result = store.commit(change);
            crashPoint.step();
            return result;
        }

        @Override
        public <T> T read(Function<Catalog, T> question) {
            return store.read(question);
        }

        @Override
        public boolean awaitChange(long version, Duration atMost) throws InterruptedException {
            return store.awaitChange(version, atMost);
        }

        @Override
        public List<Member> members() {
            return store.members();
        }

        @Override
        public OptionalLong leadingTerm() {
            return store.leadingTerm();
        }

        @Override
        public Optional<Member> leader() {
            return store.leader();
        }
    }

    private record CrashingMailbox(Mailbox mailbox, CrashPoint crashPoint) implements Mailbox {
        @Override
        public <R extends Reply> R send(Node node, Instruction<R> instruction, Duration atMost)
                throws InterruptedException {
            var reply = mailbox.send(node, instruction, atMost);
            // No step of the procedure waits for these two: they are sent beside it.
            boolean isBeside =
                    instruction instanceof Instruction.GetRecentReads
                            || instruction instanceof Instruction.PrefetchFiles;
            if (!isBeside) {
                crashPoint.step();
            }
            return reply;
        }

        @Override
        public boolean isAlive(Node node) {
            return mailbox.isAlive(node);
        }

        @Override
        public void requestHeartbeat(Node node) {
            mailbox.requestHeartbeat(node);
        }
    }

    private static boolean crashes(MetasrvFixture fixture, ProcedureId id, CrashPoint crashPoint)
            throws InterruptedException {
        var procedures =
                new ProcedureManager(
                        new CrashingStore(fixture.store, crashPoint),
                        new CrashingMailbox(fixture.nodes, crashPoint),
                        fixture.ledger,
                        PhiAccrualFailureDetector.Parameters.DEFAULT,
                        fixture.clock,
                        () -> 7);
        try {
            procedures.migrations().run(id);
            return false;
        } catch (Crash e) {
            return true;
        }
    }

    private interface Fault {
        void inject(MetasrvFixture fixture);
    }

    private static int crashAtEachStep(Fault fault) throws InterruptedException {
        for (int step = 0; step < STEPS_MAX; step++) {
            var fixture = MetasrvFixture.create();
            var id = fixture.submit(FIRST, SECOND, Limits.DEFAULT);
            fault.inject(fixture);
            var crashPoint = new CrashPoint(step);
            boolean crashed = crashes(fixture, id, crashPoint);
            var ended = fixture.procedures().migrations().run(id);
            assertThat(ended).as("crash at step %d", step).isInstanceOf(Finished.class);
            assertThat(fixture.nodes.violations()).as("crash at step %d", step).isEmpty();
            assertThat(fixture.isSettled())
                    .as("crash at step %d: %s", step, fixture.led())
                    .isTrue();
            assertThat(fixture.store.<Boolean>read(catalog -> catalog.pinned(id))).isFalse();
            if (!crashed) {
                assertThat(crashPoint.isReached()).isFalse();
                return step;
            }
        }
        throw new AssertionError("more than " + STEPS_MAX + " steps");
    }

    @Test
    void anotherMetasrvContinuesFromEveryStepOfAHandover() throws InterruptedException {
        assertThat(crashAtEachStep(_ -> {})).isGreaterThan(15);
    }

    @Test
    void anotherMetasrvContinuesFromEveryStepOfAReclaim() throws InterruptedException {
        assertThat(
                        crashAtEachStep(
                                fixture -> fixture.nodes.refuse(Instruction.HandOver.class, FIRST)))
                .isGreaterThan(15);
    }
}
