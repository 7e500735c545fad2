package terrane.cli.importing.history.lines;

import terrane.cli.importing.run.InputFile;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.text.TextInput;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The files of one import. Every pass over them gives the same points in the same order.
///
/// @param isWanted chooses databases and retention policies
record PointFiles(
        List<InputFile> files,
        Optional<Charset> charset,
        PointTimes times,
        Predicate<PointReader.Origin> isWanted) {
    interface Visitor {
        void point(PointReader.Found found, long nanos) throws InterruptedException;
    }

    /// @param mistakes takes the description of each bad line
    void read(Visitor visitor, Consumer<String> mistakes) throws InterruptedException {
        for (var file : files) {
            var input = new TextInput(file.name(), charset, "name its encoding with --encoding");
            try (var packed = Files.newInputStream(file.path());
                    var plain = TextInput.unpacked(packed)) {
                var reader = new PointReader(input.reader(plain), file.name());
                for (var entry = reader.next(); entry != null; entry = reader.next()) {
                    visit(entry, visitor, mistakes);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + file.name(), e);
            }
        }
    }

    private void visit(PointReader.Entry entry, Visitor visitor, Consumer<String> mistakes)
            throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (entry instanceof PointReader.Bad bad) {
            mistakes.accept(bad.toString());
        } else if (entry instanceof PointReader.Found found && isWanted.test(found.origin())) {
            try {
                visitor.point(found, times.nanos(found));
            } catch (PointParser.Mistake e) {
                // No option skips these: a wrong unit would cost every line.
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "%s: %s; nothing was written",
                        found.place(),
                        String.valueOf(e.getMessage()));
            }
        }
    }
}
