package terrane.core.wal;

import terrane.core.Incarnation;
import terrane.core.WalOffset;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.rows.PackedIntegers;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The idempotency keys that a region remembers: those of its last [#KEYS_MAX] applied rows records
/// that had one. What is forgotten is a function of the log alone, so every replica forgets the
/// same. Not thread-safe.
public final class IdempotencyWindow {
    /// 32,768 keys: about 3 MiB of heap and some 50 KiB in a manifest, for half a minute of 1,000
    /// writes a second, which is as long as a frontend retries.
    public static final int KEYS_MAX = 32_768;

    private final Map<IdempotencyKey, WalOffset> offsets = new HashMap<>();
    private final ArrayDeque<Entry> order = new ArrayDeque<>();
    private WalOffset floor;

    /// A window that remembers everything from `floor` on, which is nothing yet.
    public IdempotencyWindow(WalOffset floor) {
        this.floor = floor;
    }

    /// @param floor keys of records below it may have been forgotten
    /// @param entries in order of their offsets
    public record Image(WalOffset floor, List<Entry> entries) {
        private static final int FORM = 1;

        /// Offsets, writers, sequence numbers and parts.
        private static final int COLUMNS = 4;

        public Image {
            entries = List.copyOf(entries);
        }

        /// Column by column, because neighbours differ little: one to two bytes for each key. Each
        /// sequence number is written as the difference to the one before of the same writer.
        public void encode(ByteWriter out) {
            out.u8(FORM);
            CoreTypeCodec.offset(out, floor);
            var numbers = new HashMap<Incarnation, Integer>();
            var columns = new long[COLUMNS][entries.size()];
            var writers = new ArrayList<Incarnation>();
            var sequences = new ArrayList<Long>();
            for (int i = 0; i < entries.size(); i++) {
                var key = entries.get(i).key();
                int writer = numbers.computeIfAbsent(key.writer(), _ -> numbers.size());
                if (writer == writers.size()) {
                    writers.add(key.writer());
                    sequences.add(0L);
                }
                columns[0][i] = entries.get(i).offset().value();
                columns[1][i] = writer;
                columns[2][i] = key.sequence() - sequences.set(writer, key.sequence());
                columns[3][i] = key.part();
            }
            out.list(writers, CoreTypeCodec::incarnation);
            out.varint(entries.size());
            for (long[] column : columns) {
                PackedIntegers.write(column, out);
            }
        }

        public static Image decode(ByteReader in) {
            in.version(FORM, "key window");
            var floor = CoreTypeCodec.offset(in);
            List<Incarnation> writers = in.list(CoreTypeCodec::incarnation);
            int count = in.varint32();
            if (count > KEYS_MAX) {
                throw in.corrupt("key window with too many entries: " + count);
            }
            var columns = new long[COLUMNS][];
            Arrays.setAll(columns, _ -> PackedIntegers.read(in, count));
            long[] sequences = new long[writers.size()];
            var entries = new ArrayList<Entry>(count);
            for (int i = 0; i < count; i++) {
                long offset = columns[0][i];
                long writer = columns[1][i];
                long part = columns[3][i];
                if (offset < 0
                        || writer < 0
                        || writer >= writers.size()
                        || part < 0
                        || part != (int) part) {
                    throw in.corrupt("key window entry " + i);
                }
                sequences[(int) writer] += columns[2][i];
                entries.add(
                        new Entry(
                                new IdempotencyKey(
                                        writers.get((int) writer),
                                        sequences[(int) writer],
                                        (int) part),
                                new WalOffset(offset)));
            }
            return new Image(floor, entries);
        }
    }

    /// A remembered key and the offset of the record that carried it.
    public record Entry(IdempotencyKey key, WalOffset offset) {}

    public static IdempotencyWindow of(Image image) {
        var window = new IdempotencyWindow(image.floor());
        image.entries().forEach(entry -> window.add(entry.key(), entry.offset()));
        return window;
    }

    public Image image() {
        return new Image(floor, List.copyOf(order));
    }

    public int size() {
        return order.size();
    }

    /// The offset of the record that carried this key, if it is remembered.
    public Optional<WalOffset> find(IdempotencyKey key) {
        return Optional.ofNullable(offsets.get(key));
    }

    /// Below this offset keys may have been forgotten. For a key that was first used there, the
    /// region no longer knows whether its write was applied.
    public WalOffset floor() {
        return floor;
    }

    /// Forgets the keys that stand for rows, because the rows are gone.
    public void forgetContent() {
        order.stream().map(Entry::key).filter(IdempotencyKey::isOfContent).forEach(offsets::remove);
        order.removeIf(entry -> entry.key().isOfContent());
    }

    /// Remembers the key of an applied record; offsets grow from call to call.
    public void add(IdempotencyKey key, WalOffset offset) {
        offsets.put(key, offset);
        order.addLast(new Entry(key, offset));
        while (order.size() > KEYS_MAX) {
            var oldest = order.removeFirst();
            offsets.remove(oldest.key(), oldest.offset());
            floor = oldest.offset().next();
        }
    }
}
