package terrane.query.load;

import terrane.core.table.TableName;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A statement whose rows travel on the client's connection.
public sealed interface ClientTransfer {
    /// `COPY … FROM STDIN` or `LOAD DATA LOCAL`.
    ///
    /// @param fields the column of each field, or empty for a field that is skipped; none for all
    ///   columns of the table
    record Load(
            TableName table,
            List<Optional<String>> fields,
            RecordLayout layout,
            Header header,
            ForcedNulls nulls)
            implements ClientTransfer {}

    /// `COPY … TO STDOUT`.
    ///
    /// @param quoted the columns whose values always have quotes
    record Unload(String query, RecordLayout layout, boolean hasHeader, ColumnChoice quoted)
            implements ClientTransfer {}

    /// @param lines before the rows; the last of them may name the columns
    /// @param mustMatch whether other names than those of the columns are refused
    record Header(long lines, boolean mustMatch) {}

    /// @param always columns in which the text of NULL is NULL also in quotes
    /// @param never columns in which it is text also without quotes
    record ForcedNulls(ColumnChoice always, ColumnChoice never) {
        static final ForcedNulls NONE = new ForcedNulls(ColumnChoice.NONE, ColumnChoice.NONE);
    }

    /// Some columns, or `*`.
    record ColumnChoice(boolean isAll, Set<String> names) {
        static final ColumnChoice NONE = new ColumnChoice(false, Set.of());

        public boolean has(String name) {
            return isAll || names.contains(name);
        }
    }
}
