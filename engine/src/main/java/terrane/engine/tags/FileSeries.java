package terrane.engine.tags;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.TagBytes;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;
import terrane.core.tags.ValueOrder;
import terrane.core.tags.ValuePacker;
import terrane.engine.index.FileIndex;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.SeriesTable.TagView;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.SeriesIndex;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// All series of a data file.
///
/// @param rows where each lies
/// @param tags those of the schema, in its order
public record FileSeries(SeriesIndex rows, List<TagView> tags) {
    /// Reads the tag columns, and unpacks all their values.
    public static FileSeries ofColumns(ParquetReader reader, TableSchema schema)
            throws IOException {
        var columns = schema.tags();
        var index = SeriesIndex.read(reader, columns.stream().mapToInt(Column::id).toArray());
        var tags = new ArrayList<TagView>();
        for (var column : columns) {
            var tag = index.tags().get(tags.size());
            int[] codes = tag.codes();
            Arrays.setAll(codes, series -> codes[series] + 1);
            tags.add(
                    new TagView(
                            column.id(),
                            column.type(),
                            ValueList.of(bytes(column.type(), tag.texts(), tag.numbers())),
                            codes));
        }
        return new FileSeries(index.withoutTags(), tags);
    }

    /// The values of a column of runs as [TagBytes].
    public static byte[][] bytes(ColumnType type, byte[][] texts, long[] numbers) {
        return switch (type.physical()) {
            case BYTES -> texts;
            case LONG ->
                    Arrays.stream(numbers)
                            .mapToObj(number -> TagBytes.of(type, number))
                            .toArray(byte[][]::new);
            case DOUBLE ->
                    Arrays.stream(numbers)
                            .mapToObj(bits -> TagBytes.of(Double.longBitsToDouble(bits)))
                            .toArray(byte[][]::new);
        };
    }

    /// Reads the index of series. The values are sorted, and stay in the file: one thread may read
    /// them while it is open, best in their order. That fails with [UncheckedIOException].
    ///
    /// @return empty if the file has no index that tells the tags as they are now
    public static Optional<FileSeries> ofIndex(
            RangeReader file, ParquetFooter footer, TableSchema schema) {
        var place = footer.seriesIndex().orElse(null);
        if (place == null || schema.tags().stream().anyMatch(tag -> hasOtherType(footer, tag))) {
            return Optional.empty();
        }
        var blocks = new AscendingBlocks(file, place);
        return FileIndex.read(blocks.block(place.length() - place.rootLength(), place.rootLength()))
                .map(index -> index.all(schema, blocks))
                .map(all ->
                        new FileSeries(
                                SeriesIndex.of(all.ends()),
                                schema.tags().stream().map(tag -> tag(tag, all)).toList()));
    }

    private static boolean hasOtherType(ParquetFooter footer, Column tag) {
        return footer.hasColumn(tag.id())
                && !footer.column(footer.index(tag.id())).type().equals(tag.type());
    }

    private static TagView tag(Column column, FileIndex.Found all) {
        return all.tags().stream()
                .filter(tag -> tag.columnId() == column.id())
                .findFirst()
                .map(tag -> new TagView(column.id(), column.type(), tag.values(), tag.codes()))
                .orElseGet(() ->
                        new TagView(
                                column.id(),
                                column.type(),
                                ValueList.EMPTY,
                                new int[all.ends().length]));
    }

    /// Reads them into memory, with packed labels.
    public static FileSeries load(RangeReader file, ParquetFooter footer, TableSchema schema)
            throws IOException {
        try (var reader = new ParquetReader(file, footer)) {
            var stored =
                    SeriesFilter.hasLabels(schema)
                            ? ofIndex(file, footer, schema).orElse(null)
                            : null;
            return stored == null
                    ? ofColumns(reader, schema)
                    : stored.with(stored.tags.stream().map(FileSeries::packed).toList());
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause()); // it may be an interrupt
        }
    }

    /// What [#load] reads of a file.
    public static List<ParquetFooter.Extent> extents(ParquetFooter footer, TableSchema schema) {
        return footer.seriesIndex()
                .filter(_ -> SeriesFilter.hasLabels(schema))
                .map(index ->
                        List.of(
                                new ParquetFooter.Extent(
                                        index.position(), index.position() + index.length())))
                .orElseGet(() ->
                        schema.tags().stream()
                                .flatMap(tag -> footer.extents(tag.id()).stream())
                                .toList());
    }

    private static ValueList packed(TagView tag) {
        return ValuePacker.copy(tag.values(), ValuePacker.KEPT_PLAIN_BYTES);
    }

    /// The same series, with the values of each tag in their order.
    public FileSeries sorted() {
        return new FileSeries(rows, tags.stream().map(FileSeries::sorted).toList());
    }

    private static TagView sorted(TagView tag) {
        int[] order = ValueOrder.of(tag.values());
        int[] ranks = ValueOrder.ranks(order);
        return new TagView(
                tag.columnId(),
                tag.type(),
                tag.values().pick(order),
                Arrays.stream(tag.codes()).map(code -> ranks[code]).toArray());
    }

    /// The same codes, for other values of each tag.
    public FileSeries with(List<ValueList> values) {
        var others = new ArrayList<TagView>();
        for (var tag : tags) {
            others.add(
                    new TagView(
                            tag.columnId(), tag.type(), values.get(others.size()), tag.codes()));
        }
        return new FileSeries(rows, others);
    }

    public int count() {
        return rows.seriesCount();
    }

    /// A tag, by its place, as [TagBytes].
    public byte @Nullable [] value(int tag, int series) {
        int code = tags.get(tag).codes()[series];
        return code == 0 ? null : tags.get(tag).value(code - 1);
    }

    /// A tag of texts, by its place; empty for null.
    public String text(int tag, int series) {
        byte[] value = value(tag, series);
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }
}
