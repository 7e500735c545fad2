package terrane.cli.importing.run;

import terrane.cli.client.ClientSecurity;
import terrane.cli.client.SqlClient;
import terrane.cli.client.SqlResult;
import terrane.cli.output.Screen;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import tools.jackson.databind.JsonNode;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// What a source may use while it runs. Thread-safe.
///
/// Requests block, and are repeated while the cluster is busy or away.
public final class ImportRun implements AutoCloseable {
    /// @param isConfirmed whether questions are answered with yes
    record Choices(
            Optional<String> database,
            boolean isDryRun,
            boolean isConfirmed,
            boolean isRestart,
            ClientSecurity security,
            Path stateFolder) {}

    /// What a run and its parts have in common. The lists are synchronized.
    private record Shared(
            String cluster, List<String> planned, List<String> problems, AtomicBoolean hasSent) {}

    private final Choices choices;
    private final RetryingFrontend frontend;
    private final ImportState state;
    private final ImportProgress progress;
    private final Shared shared;

    private ImportRun(
            Choices choices,
            RetryingFrontend frontend,
            ImportState state,
            ImportProgress progress,
            Shared shared) {
        this.choices = choices;
        this.frontend = frontend;
        this.state = state;
        this.progress = progress;
        this.shared = shared;
    }

    static ImportRun open(
            String identity, Choices choices, RetryingFrontend frontend, ImportProgress progress)
            throws InterruptedException {
        var shared =
                new Shared(
                        frontend.cluster(),
                        Collections.synchronizedList(new ArrayList<>()),
                        Collections.synchronizedList(new ArrayList<>()),
                        new AtomicBoolean());
        var target = shared.cluster() + " " + choices.database().orElse("");
        var state = ImportState.open(choices.stateFolder(), identity, target, choices.isRestart());
        if (choices.isRestart()) {
            state.forget();
        }
        return new ImportRun(choices, frontend, state, progress, shared);
    }

    /// The same run with a state of its own, which all commands for this cluster share that name
    /// it. The caller closes it, and decides what [#isRestart] forgets of it.
    public ImportRun part(String identity) {
        var own = ImportState.open(choices.stateFolder(), identity, shared.cluster(), isRestart());
        return new ImportRun(choices, frontend, own, progress, shared);
    }

    ImportReport perform(ImportSource source) throws InterruptedException {
        try {
            var counts = source.run(this);
            return new ImportReport(
                    isDryRun(), shared.planned(), shared.problems(), counts, progress.totals());
        } catch (InterruptedException | TerraneException | UncheckedIOException e) {
            if (!shared.hasSent().get()) {
                throw e;
            }
            note(
                    "stopped; what was sent stays. Repeat the command%s to continue from there"
                            .formatted(isRestart() ? " without --restart" : ""));
            if (e instanceof TerraneException.Rejected wrong
                    && wrong.code() == ErrorCode.INVALID_ARGUMENT) {
                // The exit code of a wrong argument promises that the command did nothing.
                throw new TerraneException.Rejected(ErrorCode.PARTLY_WRITTEN, wrong.text(), e);
            }
            throw e;
        }
    }

    /// `--db`, or `public`.
    public String database() {
        return choices.database().orElse(TableName.SCHEMA);
    }

    public Address frontendAddress() {
        return frontend.client().address();
    }

    public ClientSecurity security() {
        return choices.security();
    }

    public Clock clock() {
        return frontend.clock();
    }

    public boolean isRestart() {
        return choices.isRestart();
    }

    public boolean isDryRun() {
        return choices.isDryRun();
    }

    /// Runs a statement that changes nothing.
    ///
    /// @throws TerraneException.Rejected if the frontend refuses it
    public SqlResult.Rows query(String sql, String database) throws InterruptedException {
        return frontend.query(sql, database);
    }

    /// Runs a statement that may be repeated, such as `CREATE TABLE IF NOT EXISTS`. A dry run only
    /// lists it.
    public void execute(String sql, String database) throws InterruptedException {
        if (isDryRun()) {
            plan(sql);
        } else {
            frontend.execute(sql, database);
        }
    }

    /// Sends a request that writes. It must do no harm twice, by [#key] or by its nature.
    ///
    /// @param target a path with its query, url-encoded
    /// @return a success, or a refusal that no repetition would change
    public SqlClient.HttpReply post(String target, Map<String, String> headers, byte[] body)
            throws InterruptedException {
        Invariant.check(!isDryRun(), "a dry run writes nothing: target=%s", target);
        shared.hasSent().set(true);
        return frontend.post(target, headers, body);
    }

    /// As [#post], for a route that changes nothing.
    public SqlClient.HttpReply ask(String target) throws InterruptedException {
        return frontend.post(target, Map.of(), new byte[0]);
    }

    /// The message in a frontend's refusal.
    public static String error(SqlClient.HttpReply reply) {
        return RetryingFrontend.error(reply);
    }

    /// The `Idempotency-Key` of the request with the data at this position. It is the same when the
    /// import continues, provided that [#save] was called before the request was sent.
    public String key(String position) {
        return state.key(position);
    }

    /// What the source saved last, in this or an earlier run of the command. It stays after the
    /// end, so that a repeated command doubles nothing.
    public Optional<JsonNode> saved() {
        return state.saved();
    }

    /// Replaces what was saved, atomically and durably. Does nothing in a dry run.
    public void save(JsonNode position) {
        if (!isDryRun()) {
            state.save(position);
        }
    }

    /// Forgets what was saved and takes new keys, for when the target no longer has the rows.
    public void beginAgain(String reason) {
        note(reason + "; the import begins again");
        state.forget();
    }

    /// The error for a source or a target that no longer fits what was saved.
    public TerraneException cannotContinue(String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "cannot continue the earlier import: %s. Add --restart to send everything; empty a"
                        + " table in append mode before, or it keeps the earlier rows as well",
                reason);
    }

    /// Cheap enough for every batch.
    ///
    /// @param done of `total`, in any unit, with what earlier runs did
    /// @param total 0 if unknown
    /// @param rows that this run has sent, or has checked if it is a dry run
    public void progress(long done, long total, long rows) {
        progress.update(done, total, rows);
    }

    /// Shows what the import does before or after it sends rows. Cheap enough for every batch.
    public void preview(String text) {
        progress.preview(text);
    }

    /// Prints a line to standard error.
    public void note(String text) {
        progress.note(text);
    }

    /// Adds a statement or a sentence to what a dry run says that it would do.
    public void plan(String text) {
        shared.planned().add(text);
    }

    /// Names something of the source that is left out. The import goes on, and fails at its end.
    public void problem(String text) {
        shared.problems().add(text);
    }

    /// Shows a proposal and returns if the user agrees, has given `--yes`, or runs dry.
    ///
    /// @throws TerraneException.Rejected otherwise
    @SuppressWarnings("SystemConsoleNull") // as in Screen
    public void confirm(String proposal, String question) throws InterruptedException {
        if (isDryRun()) {
            return;
        }
        progress.print(proposal);
        if (choices.isConfirmed()) {
            return;
        }
        var console = System.console();
        if (!Screen.isInteractive() || console == null) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s Add --yes to agree; there is no terminal to ask at",
                    question);
        }
        // Ctrl-C interrupts this thread, which would not wake it from a read.
        var answer = new ArrayBlockingQueue<Optional<String>>(1);
        Runnable ask =
                () -> answer.add(Optional.ofNullable(console.readLine("%s [y/N] ", question)));
        Threads.platform("question", ask).start();
        if (!answer.take().orElse("").strip().toLowerCase(Locale.ROOT).matches("y(es)?")) {
            throw TerraneException.rejected(ErrorCode.CANCELLED, "stopped at your wish");
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
