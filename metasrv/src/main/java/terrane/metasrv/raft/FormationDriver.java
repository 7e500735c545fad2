package terrane.metasrv.raft;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.formation.FolderState;
import terrane.core.formation.Formation;
import terrane.core.formation.FormationState;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore.Member;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Runs the first start of a cluster on one metasrv: waits until all metasrvs have started, and
/// forms the cluster with them. Refuses a metasrv whose folder is blank although its cluster
/// exists. A metasrv whose folder is already part of a cluster starts at once and asks no other.
public final class FormationDriver {
    /// The part of an error message that says what to do about a lost folder.
    static final String LOST_FOLDER_ADVICE =
            "If its disk was lost, start it with an id that no metasrv had before, an empty folder"
                    + " and metasrv.join = true, and replace the old id by"
                    + " POST /admin/member/replace. If most metasrvs have lost theirs, run"
                    + " 'terrane recover catalog'";

    private static final System.Logger LOG = System.getLogger(FormationDriver.class.getName());

    /// A first start takes two or three intervals after the last metasrv has started.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /// Soon, because an operator who starts the first metasrv may be watching the log.
    private static final Duration FIRST_PROGRESS_DELAY = Duration.ofSeconds(2);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    private static final FoundingCheck NO_CHECK = () -> {};

    private final RaftCatalogStore.Config config;
    private final MemberFolder folder;
    private final FolderStateClient others;
    private final Clock clock;

    /// Asks other metasrvs about their folders.
    public interface FolderStateClient {
        /// Empty if the metasrv does not reply within a second or two.
        Optional<FolderState> folderState(Member member) throws InterruptedException;
    }

    /// The last check before a cluster is founded. Only the metasrv that forms it makes the check:
    /// when the others hear of the cluster, it may have used the shared storage already.
    public interface FoundingCheck {
        /// @throws TerraneException.Rejected if no cluster may be founded
        void run() throws InterruptedException;
    }

    private FormationDriver(
            RaftCatalogStore.Config config,
            MemberFolder folder,
            FolderStateClient others,
            Clock clock) {
        this.config = config;
        this.folder = folder;
        this.others = others;
        this.clock = clock;
    }

    /// Returns when this metasrv may join the Raft group. At the first start of a cluster it blocks
    /// until all metasrvs have started. Meanwhile the others must be able to ask this one for the
    /// state of its folder.
    ///
    /// @param folder the folder that `config` names
    /// @throws TerraneException.Rejected if the cluster was formed without this folder
    public static void await(
            RaftCatalogStore.Config config,
            MemberFolder folder,
            FolderStateClient others,
            Clock clock)
            throws InterruptedException {
        await(config, folder, others, NO_CHECK, clock);
    }

    /// The same, with a check that may refuse a new cluster. The folder then stays blank.
    public static void await(
            RaftCatalogStore.Config config,
            MemberFolder folder,
            FolderStateClient others,
            FoundingCheck check,
            Clock clock)
            throws InterruptedException {
        if (folder.state() instanceof FolderState.Blank blank) {
            new FormationDriver(config, folder, others, clock).run(blank, check);
        }
    }

    private void run(FolderState.Blank blank, FoundingCheck check) throws InterruptedException {
        var ids = new TreeSet<>(config.members().stream().map(Member::id).toList());
        var plan = new Formation.Plan(config.self(), ids, blank.folder());
        var state = Formation.begin(plan);
        long reportAt = clock.nanosAfter(FIRST_PROGRESS_DELAY);
        while (true) {
            state = Formation.next(plan, state, otherFolders());
            switch (state) {
                case FormationState.Formed(var folders) -> {
                    (config.self().equals(ids.first()) ? check : NO_CHECK).run();
                    folder.form(folders);
                    LOG.log(Level.INFO, "the cluster is formed: metasrvs={0}", folders.keySet());
                    return;
                }
                case FormationState.Refused refused -> throw refusal(plan, refused);
                case FormationState.Gathering _, FormationState.AllBlank _ -> {
                    if (clock.passed(reportAt)) {
                        LOG.log(Level.INFO, "{0}", progress(plan, state));
                        reportAt = clock.nanosAfter(PROGRESS_INTERVAL);
                    }
                    clock.sleep(CHECK_INTERVAL);
                }
            }
        }
    }

    private SortedMap<String, FolderState> otherFolders() throws InterruptedException {
        var folders = new TreeMap<String, FolderState>();
        for (var member : config.members()) {
            if (!member.id().equals(config.self())) {
                others.folderState(member).ifPresent(state -> folders.put(member.id(), state));
            }
        }
        return folders;
    }

    private String progress(Formation.Plan plan, FormationState state) {
        return state instanceof FormationState.Gathering(var missing)
                ? "this folder is empty, so this is the first start of the cluster, which needs all"
                        + " metasrvs: start "
                        + addresses(missing)
                : "all metasrvs have started; waits until metasrv %s forms the cluster"
                        .formatted(plan.members().first());
    }

    private List<String> addresses(SortedSet<String> ids) {
        return config.members().stream()
                .filter(member -> ids.contains(member.id()))
                .map(member -> "metasrv %s at %s".formatted(member.id(), member.http()))
                .toList();
    }

    private TerraneException.Rejected refusal(Formation.Plan plan, FormationState.Refused refused) {
        Collection<String> formed = refused.folders().keySet();
        if (plan.folder().equals(refused.folders().get(plan.self()))) {
            return TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "metasrv.members differs between metasrvs: it is %s here, but metasrv %s formed"
                            + " the cluster of %s; set the same members everywhere",
                    plan.members(),
                    refused.by(),
                    formed);
        }
        return TerraneException.rejected(
                ErrorCode.FOLDER_LOST,
                "metasrv %s remembers a cluster that the folder of this metasrv was not part of:"
                        + " metasrv.id=%s metasrv.folder=%s. %s",
                refused.by(),
                plan.self(),
                config.directory(),
                LOST_FOLDER_ADVICE);
    }
}
