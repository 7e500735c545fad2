package terrane.frontend.job.rules;

import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject.GroupLease;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.job.LeaseScheduler;
import terrane.frontend.job.LeasedJobs;
import terrane.frontend.job.rules.RuleStore.StoredGroup;
import terrane.frontend.read.QueryService;
import terrane.frontend.write.WriteService;

import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/// Evaluates the groups whose leases this frontend holds, each on a thread of its own. Every
/// frontend does so (decision 0048).
public final class RuleJobs implements LeasedJobs {
    private static final System.Logger LOG = System.getLogger(RuleJobs.class.getName());

    /// A group makes up for so many evaluations that it has missed, for example in a failover.
    private static final int MISSED_MAX = 60;

    /// Leaves most of the memory for queries to clients.
    private static final int EVALUATIONS_MAX = 4;

    /// The groups of the last renewal, and until when it holds.
    private record Held(Map<TableName, StoredGroup> groups, long untilNanos) {}

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final QueryService queries;
    private final RuleStore store;
    private final WriteService writes;
    private final AlertmanagerClient alertmanagers;
    private final Clock clock;
    private final UUID self;
    private final GroupLeases leases;
    private final Semaphore permits = new Semaphore(EVALUATIONS_MAX, true);
    private final MemoryLimiter alertMemory = AlertMemory.newLimiter();

    private volatile Held held = new Held(Map.of(), 0);
    private long renewalNanos;

    /// @param self differs for every run of a frontend
    public RuleJobs(
            CatalogCache cache,
            DdlClient ddl,
            QueryService queries,
            RuleStore store,
            WriteService writes,
            AlertmanagerClient alertmanagers,
            Clock clock,
            UUID self) {
        this.cache = cache;
        this.ddl = ddl;
        this.queries = queries;
        this.store = store;
        this.writes = writes;
        this.alertmanagers = alertmanagers;
        this.clock = clock;
        this.self = self;
        this.leases = new GroupLeases(self);
        this.renewalNanos = clock.nanos();
    }

    @Override
    public List<Job> due() throws InterruptedException {
        renew();
        return held.groups().keySet().stream()
                .filter(name -> current(name).isPresent())
                .map(name -> new Job(new ObjectKey(ObjectKey.Kind.LEASE, name), () -> follow(name)))
                .toList();
    }

    @Override
    public void awaitAny() throws InterruptedException {
        if (held.groups().isEmpty()) {
            cache.awaitObject(ObjectKey.Kind.RULES, ObjectKey.Kind.LEASE);
        }
    }

    @Override
    public void giveBack() {
        held = new Held(Map.of(), 0);
        var own =
                allLeases().stream()
                        .filter(lease -> lease.holder().equals(self))
                        .map(Replacement::drop)
                        .toList();
        try (alertmanagers) {
            var _ = own.isEmpty() || ddl.replace(own);
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "the leases of rule groups were not given back, and expire: cause={0}",
                    e.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<GroupLease> allLeases() {
        return cache.objects(ObjectKey.Kind.LEASE).stream().map(GroupLease.class::cast).toList();
    }

    private void renew() throws InterruptedException {
        try {
            var groups = new LinkedHashMap<TableName, StoredGroup>();
            store.groups().forEach(group -> groups.put(group.name(), group));
            var changes = leases.changes(groups.keySet(), allLeases(), clock.nanos());
            long until = held.untilNanos();
            Set<TableName> own = held.groups().keySet();
            if (changes.isEmpty()) {
                own = Set.of();
            } else if (leases.isUrgent(changes) || clock.passed(renewalNanos)) {
                long asked = clock.nanosAfter(GroupLeases.VALID_TIMEOUT);
                if (ddl.replace(changes)) {
                    until = asked;
                    own =
                            changes.stream()
                                    .map(change -> change.key().name())
                                    .collect(Collectors.toSet());
                    renewalNanos = clock.nanosAfter(GroupLeases.RENEWAL_INTERVAL);
                }
            }
            groups.keySet().retainAll(own);
            held = new Held(groups, until);
        } catch (TerraneException e) {
            LOG.log(
                    Level.WARNING,
                    "the leases of rule groups were not renewed; this is tried again: cause={0}",
                    e.text());
            clock.sleep(GroupLeases.RENEWAL_INTERVAL);
        }
    }

    /// Empty if this frontend must not evaluate the group now.
    private Optional<StoredGroup> current(TableName name) {
        var now = held;
        return Optional.ofNullable(now.groups().get(name))
                .filter(_ -> !clock.passed(now.untilNanos()));
    }

    /// Evaluates a group for as long as the lease holds without a break.
    private void follow(TableName name) {
        try {
            try (var memory = new AlertMemory(alertMemory)) {
                var evaluator = new GroupEvaluator(queries, writes, memory, clock);
                var state =
                        store.load(name.schema(), Optional.of(name.table()))
                                .getOrDefault(name, GroupState.NONE);
                for (var group = current(name); group.isPresent(); group = current(name)) {
                    state = step(group.get(), evaluator, state);
                }
            } catch (RuntimeException | StackOverflowError e) {
                LOG.log(
                        Level.WARNING,
                        "a rule group has failed, and begins again: group=" + name,
                        e);
                clock.sleep(GroupLeases.RENEWAL_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Evaluates the group once if it is due, or waits a moment.
    private GroupState step(StoredGroup stored, GroupEvaluator evaluator, GroupState before)
            throws InterruptedException {
        var group = stored.group();
        long due = group.dueMillis(clock.now().toEpochMilli());
        long next = group.dueMillis(before.evaluatedMillis() + group.intervalMillis());
        if (next > due) {
            clock.sleep(LeaseScheduler.CHECK_INTERVAL);
            return before;
        }
        boolean isRecent = due - next <= MISSED_MAX * group.intervalMillis();
        long time = isRecent ? next : due;
        GroupState state;
        permits.acquire();
        try {
            if (current(stored.name()).isEmpty()) {
                return before;
            }
            var session = store.session(stored.name().schema(), stored.file().owner());
            // After a long break nobody knows whether a pending alert has lasted.
            state =
                    evaluator.evaluate(
                            group, isRecent ? before : before.withoutPending(), time, session);
        } finally {
            permits.release();
        }
        // Also while it makes up for missed ones, or a group that is always late would never alert.
        long now = clock.now().toEpochMilli();
        state = state.sent(alertmanagers.send(state.unsent(), now, group.intervalMillis()));
        save(stored.name(), state);
        return state;
    }

    /// The evaluations go on from memory if the state cannot be stored.
    private void save(TableName name, GroupState state) throws InterruptedException {
        try {
            if (current(name).isPresent()) {
                store.save(name, state);
            }
        } catch (TerraneException e) {
            LOG.log(
                    Level.WARNING,
                    "the state of a rule group was not stored: group={0} cause={1}",
                    name,
                    e.text());
        }
    }
}
