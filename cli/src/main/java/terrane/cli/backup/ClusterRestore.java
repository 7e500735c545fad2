package terrane.cli.backup;

import terrane.cli.client.BackupClient;
import terrane.cli.client.BackupClient.Identity;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.User;
import terrane.core.catalog.CatalogContent;
import terrane.core.time.ParallelTasks;
import terrane.engine.backup.Backup;
import terrane.engine.backup.RestoreJournal;
import terrane.engine.backup.RestorePlan;
import terrane.engine.backup.RestoreSelection;
import terrane.engine.backup.UserRestorePlan;

import java.util.ArrayList;
import java.util.List;

/// Restores tables, objects and users of a backup, in that order. Users come last, because the
/// first of them makes a cluster ask for logins.
final class ClusterRestore {
    /// A small table takes its time in waiting: for Raft, its leaders and the stores.
    private static final int TABLES_AT_ONCE_MAX = 16;

    /// As many as a person reads.
    private static final int CONFLICTS_SHOWN_MAX = 20;

    private final BackupClient client;
    private final Backup backup;
    private final RestoreSelection selection;
    private final RestoreJournal journal;
    private final CatalogContent known;
    private final RestorePlan plan;
    private final UserRestorePlan users;

    /// Reads the cluster, and changes nothing.
    ///
    /// @param wanted the users to restore
    /// @throws TerraneException.Rejected if the restore would overwrite something
    ClusterRestore(
            BackupClient client,
            Identity identity,
            Backup backup,
            RestoreSelection selection,
            List<User> wanted,
            RestoreJournal journal)
            throws InterruptedException {
        this.client = client;
        this.backup = backup;
        this.selection = selection;
        this.journal = journal;
        known = client.catalog();
        var done = journal.read();
        plan = new RestorePlan(backup, selection, known, done);
        var access = wanted.isEmpty() ? Access.OPEN : new Access(client.users());
        users = new UserRestorePlan(wanted, access, identity.user(), done.hasUsers());
        var conflicts = new ArrayList<>(plan.conflicts());
        conflicts.addAll(users.conflicts());
        refuse(conflicts, "nothing was restored");
    }

    private static void refuse(List<String> conflicts, String outcome) {
        if (conflicts.isEmpty()) {
            return;
        }
        int shown = Math.min(conflicts.size(), CONFLICTS_SHOWN_MAX);
        throw TerraneException.rejected(
                ErrorCode.TABLE_EXISTS,
                "%s, because the cluster has these already, and a restore overwrites nothing: %s%s;"
                        + " drop or rename them, or restore single tables with --table and --as",
                outcome,
                String.join(", ", conflicts.subList(0, shown)),
                shown < conflicts.size() ? " and %d more".formatted(conflicts.size() - shown) : "");
    }

    /// The tables that were missing when this restore began.
    List<RestorePlan.Target> tables() {
        return plan.tables();
    }

    /// The rest of what was missing.
    BackupContents others() {
        return new BackupContents(plan.objects(), users.missing());
    }

    boolean keepsOwnPassword() {
        return users.keepsOwnPassword();
    }

    void run(TableRestoreTask task) throws InterruptedException {
        try (var progress = new BackupProgress(plan.tables().size())) {
            client.create(plan.databases());
            ParallelTasks.forEach(
                    plan.tables(),
                    TABLES_AT_ONCE_MAX,
                    target -> {
                        task.run(target, known, journal, progress);
                        progress.tableDone();
                    });
            progress.show("then " + String.join(", ", others().phrases()));
            var rest = new RestorePlan(backup, selection, client.catalog(), journal.read());
            refuse(rest.conflicts(), "only tables were restored");
            if (!rest.tables().isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND,
                        "a restored table was dropped or renamed meanwhile; repeat the restore: %s",
                        rest.tables().getFirst().name());
            }
            client.create(rest.translatedObjects());
            if (!users.changes().isEmpty()) {
                client.change(users.changes());
                journal.addUsers();
            }
        }
    }
}
