package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.NullMarked;

import terrane.core.Quoting;
import terrane.query.sql.dialect.ArrayLiteral;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Writes the value of a parameter that is an array as a list in SQL.
@NullMarked
final class ArrayParameter {
    private ArrayParameter() {}

    /// @throws terrane.core.TerraneException.Rejected if the value is no array of this type
    static String of(PostgresType element, boolean isBinary, byte[] value) {
        List<String> elements;
        if (isBinary) {
            elements = binary(element, new MessageReader(value));
        } else {
            var text = MessageReader.utf8(value, "a parameter");
            if (text.startsWith("[")) {
                return Quoting.text(text); // DuckDB's form, which a cast reads
            }
            elements =
                    ArrayLiteral.elements(
                            text.strip(),
                            each ->
                                    constant(
                                            element, false, each.getBytes(StandardCharsets.UTF_8)));
        }
        return elements.stream().allMatch("NULL"::equals)
                ? "CAST(%s AS %s[])".formatted(list(elements), element.duckType())
                : list(elements);
    }

    private static String list(List<String> elements) {
        return "[" + String.join(", ", elements) + "]";
    }

    private static String constant(PostgresType type, boolean isBinary, byte[] value) {
        return ParameterText.typed(type.oid(), ParameterText.of(type.oid(), isBinary, value));
    }

    private static List<String> binary(PostgresType element, MessageReader in) {
        int dimensions = in.int32();
        var _ = in.int32(); // whether there is a NULL
        int oid = in.int32();
        if (dimensions < 0 || dimensions > ArrayLiteral.DIMENSIONS_MAX) {
            throw MessageReader.malformed("an array has %d dimensions".formatted(dimensions));
        }
        var lengths = new ArrayList<Integer>();
        for (int i = 0; i < dimensions; i++) {
            lengths.add(in.int32());
            var _ = in.int32(); // the number of the first element
        }
        // Each element takes bytes of the message, which limits them. An empty dimension takes
        // none.
        boolean isEmpty = dimensions == 0 || lengths.stream().anyMatch(length -> length <= 0);
        var elements =
                isEmpty
                        ? List.<String>of()
                        : elements(PostgresType.ofOid(oid).orElse(element), lengths, in);
        if (in.hasMore()) {
            throw MessageReader.malformed("an array is longer than it says");
        }
        return elements;
    }

    private static List<String> elements(
            PostgresType type, List<Integer> lengths, MessageReader in) {
        if (type.element().isPresent()) {
            throw MessageReader.malformed("the elements of an array are arrays");
        }
        var elements = new ArrayList<String>();
        for (int i = 0; i < lengths.getFirst(); i++) {
            if (lengths.size() > 1) {
                elements.add(list(elements(type, lengths.subList(1, lengths.size()), in)));
            } else {
                int length = in.int32();
                elements.add(length == -1 ? "NULL" : constant(type, true, in.raw(length)));
            }
        }
        return elements;
    }
}
