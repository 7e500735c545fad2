package terrane.query.export;

import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;

import tools.jackson.core.io.JsonStringEncoder;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// One open file of CSV, TSV or JSON, with a line for each row.
final class TextExport implements Closeable {
    private static final int BUFFER_CHARS = 1 << 16;

    private final ExportFormat format;
    private final List<Field> fields;
    private final List<String> names;
    private final List<Boolean> areQuoted;
    private final ExportCells cells;
    private final CsvRecords csv;

    /// Empty for UTF-8, which has all characters.
    private final Optional<CharsetEncoder> encoding;

    private final Writer out;
    private final StringBuilder line = new StringBuilder();
    private long lineCount;

    /// Replaces the file.
    ///
    /// @param fields of the query. The values of those that [ExportCells] cannot write come as
    ///   text, which for JSON is JSON
    TextExport(Path file, ExportFormat format, List<Field> fields) throws IOException {
        this.format = format;
        this.fields = fields;
        this.names = distinctNames(fields);
        this.areQuoted = areQuoted(names, format.options());
        this.cells = new ExportCells(format);
        this.csv = new CsvRecords(format.format(), format.options());
        var charset = format.options().encoding().orElse(StandardCharsets.UTF_8);
        this.encoding =
                Optional.of(charset.newEncoder())
                        .filter(_ -> !charset.equals(StandardCharsets.UTF_8));
        var bytes = format.packing().pack(Files.newOutputStream(file));
        this.out = new BufferedWriter(new OutputStreamWriter(bytes, charset), BUFFER_CHARS);
    }

    /// A reader finds columns by their names, so a second `a` becomes `a_1`.
    private static List<String> distinctNames(List<Field> fields) {
        var taken = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
        var names = new ArrayList<String>();
        for (var field : fields) {
            var name = field.getName();
            for (int i = 1; !taken.add(name); i++) {
                name = field.getName() + "_" + i;
            }
            names.add(name);
        }
        return names;
    }

    private static List<Boolean> areQuoted(List<String> names, FileOptions options) {
        var given = options.text(FileOption.FORCE_QUOTE).orElse("*");
        for (var name : given.split(FileOptions.NAME_SEPARATOR, -1)) {
            if (!name.equals("*") && !names.contains(name)) {
                throw TerraneException.rejected(
                        ErrorCode.COLUMN_NOT_FOUND,
                        "FORCE_QUOTE names a column that the result does not have: column=%s",
                        name);
            }
        }
        return names.stream().map(name -> options.lists(FileOption.FORCE_QUOTE, name)).toList();
    }

    /// Writes what stands before the rows.
    void begin() throws IOException {
        if (!format.options().hasHeader(format.format())) {
            return;
        }
        for (int i = 0; i < names.size(); i++) {
            csv.addText(names.get(i), false, true, line.append(i == 0 ? "" : csv.delimiter()));
        }
        endLine();
    }

    void add(VectorSchemaRoot rows) throws IOException {
        var vectors = rows.getFieldVectors();
        for (int row = 0; row < rows.getRowCount(); row++) {
            if (format.format() == FileFormat.JSON) {
                object(vectors, row);
            } else {
                record(vectors, row);
            }
            endLine();
        }
    }

    private void record(List<FieldVector> vectors, int row) {
        for (int i = 0; i < vectors.size(); i++) {
            var vector = vectors.get(i);
            line.append(i == 0 ? "" : csv.delimiter());
            if (vector.isNull(row)) {
                line.append(csv.nullText());
            } else if (vector instanceof VarCharVector || vector instanceof VarBinaryVector) {
                csv.addText(cells.text(vector, row), areQuoted.get(i), lineCount == 0, line);
            } else {
                csv.add(cells.text(vector, row), areQuoted.get(i), line);
            }
        }
    }

    private void object(List<FieldVector> vectors, int row) {
        for (int i = 0; i < vectors.size(); i++) {
            line.append(i == 0 ? '{' : ',');
            string(names.get(i));
            line.append(':');
            var field = fields.get(i);
            if (vectors.get(i).isNull(row)) {
                line.append("null");
            } else if (cells.isJsonLiteral(field) || !ExportCells.canWrite(field)) {
                line.append(cells.text(vectors.get(i), row));
            } else {
                string(cells.text(vectors.get(i), row));
            }
        }
        line.append('}');
    }

    private void string(String text) {
        JsonStringEncoder.getInstance().quoteAsString(text, line.append('"'));
        line.append('"');
    }

    private void endLine() throws IOException {
        lineCount++;
        if (encoding.isPresent() && !encoding.get().canEncode(line)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s lacks a character of line %d, %s; leave ENCODING out for UTF-8",
                    encoding.get().charset(),
                    lineCount,
                    TerraneException.quoted(line.toString()));
        }
        out.append(line.append('\n'));
        line.setLength(0);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
