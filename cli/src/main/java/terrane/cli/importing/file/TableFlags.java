package terrane.cli.importing.file;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

import terrane.query.propose.TableWishes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The flags that name the table of files, and that override its proposal.
public final class TableFlags {
    @ArgGroup(exclusive = false, validate = false, heading = "%nThe table:%n")
    private Group group = new Group();

    private static final class Group {
        @Option(
                names = {"-t", "--table"},
                paramLabel = "NAME",
                description = "for all files; default: one for each argument, by its name")
        private Optional<String> table = Optional.empty();

        @Option(
                names = "--columns",
                paramLabel = "NAME",
                split = ",",
                description = "the names of the file's columns in order, if its header has others")
        private List<String> columns = new ArrayList<>();

        @Option(
                names = "--time",
                paramLabel = "COLUMN",
                description = "the time index of a new table")
        private Optional<String> time = Optional.empty();

        @Option(
                names = "--tags",
                paramLabel = "A,B",
                description = "the tags of a new table; '' for none")
        private Optional<String> tags = Optional.empty();

        @Option(
                names = "--type",
                paramLabel = "COLUMN=TYPE",
                description = "the type of a column of a new table; may be given several times")
        private Map<String, String> types = new LinkedHashMap<>();

        @Option(
                names = "--keep-last",
                description =
                        "a new table keeps only the last of the rows with equal tags and time;"
                                + " default: it keeps all, in append mode")
        private boolean keepsLast;
    }

    Optional<String> table() {
        return group.table;
    }

    List<String> columns() {
        return group.columns.stream().map(String::strip).toList();
    }

    TableWishes wishes() {
        return new TableWishes(
                group.time, group.tags.map(TableWishes::listed), group.types, group.keepsLast);
    }
}
