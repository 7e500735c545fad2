package terrane.cli.importing.file;

import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.table.TargetTable;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.query.propose.FileProfile;
import terrane.query.propose.TableProposal;
import terrane.query.propose.TableWishes;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Creates the databases and tables of an import. In a dry run it only lists them.
public final class TableProvider {
    private final ImportRun run;
    private final Set<String> provided = new HashSet<>(Set.of(TableName.SCHEMA));

    public TableProvider(ImportRun run) {
        this.run = run;
    }

    private Set<String> firstColumn(String sql) throws InterruptedException {
        return run.query(sql, TableName.SCHEMA).rows().stream()
                .map(row -> row.getFirst().asString())
                .collect(Collectors.toSet());
    }

    /// The tables and views of a database; none if it does not exist.
    public Set<String> tableNames(String database) throws InterruptedException {
        return firstColumn(
                "SELECT table_name FROM information_schema.tables WHERE table_schema = "
                        + Quoting.text(database));
    }

    private boolean lacks(String database) throws InterruptedException {
        return !provided.contains(database) && !firstColumn("SHOW DATABASES").contains(database);
    }

    /// Runs the statement only if the database is missing, so that nobody needs the privilege for
    /// one that exists.
    public void provideDatabase(String name, String sql) throws InterruptedException {
        if (lacks(name)) {
            run.execute(sql, TableName.SCHEMA);
        }
        provided.add(name);
    }

    /// @param sql a CREATE TABLE IF NOT EXISTS
    public TargetTable create(TableName name, String sql) throws InterruptedException {
        var parsed = parse(name, sql);
        run.execute(sql, name.schema());
        if (run.isDryRun()) {
            return new TargetTable(name, "", parsed.schema().withOptions(parsed.options()));
        }
        return TargetTable.find(run, name)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.TABLE_NOT_FOUND,
                                "%s is a view, or was dropped just now; name another table",
                                name.table()));
    }

    private static Statement.CreateTable parse(TableName name, String sql) {
        return (Statement.CreateTable) StatementParser.parse(sql, name.schema()).getFirst();
    }

    /// Reads the files, shows a table for them, and creates it if the user agrees.
    public TargetTable propose(TableName name, List<LocalFile> files) throws InterruptedException {
        return propose(name, files, TableWishes.NONE);
    }

    TargetTable propose(TableName name, List<LocalFile> files, TableWishes wishes)
            throws InterruptedException {
        var profile = FileProfile.of(files, run::preview);
        var proposal = TableProposal.of(name.table(), profile, wishes, files.getFirst().options());
        var _ = parse(name, proposal.sql());
        var database = "CREATE DATABASE IF NOT EXISTS " + Quoting.name(name.schema());
        proposal.remarks().forEach(run::note);
        run.confirm(
                (lacks(name.schema()) ? database + ";\n" : "") + proposal.sql() + ";",
                "Create this table for %s?".formatted(profile.name()));
        provideDatabase(name.schema(), database);
        return create(name, proposal.sql());
    }
}
