package terrane.frontend.protocol.prometheus;

import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.series.SampleColumns;
import terrane.frontend.write.series.SingleSamples;

import java.util.List;

/// Adds the series that have one float sample to [SingleSamples], under the bytes of their labels.
/// It does not check these: only bytes that were decoded and written before have a number.
final class SingleSampleReader extends SeriesCursor {
    private static final int KEY_BYTES_MAX = 4 << 10;

    // The tags of the metadata's fields.
    private static final int TYPE = 1 << 3;
    private static final int HELP = 3 << 3;
    private static final int UNIT = 4 << 3;

    /// Begins each symbol of a label in a key. No key of version 1.0 begins with it.
    private static final int LABEL = 1;

    private final SingleSamples singles;
    private final byte[] key = new byte[KEY_BYTES_MAX];
    private int keySize;

    SingleSampleReader(byte[] body, SingleSamples singles) {
        super(body);
        this.singles = singles;
    }

    /// Adds a series of version 1.0.
    ///
    /// @return whether it did
    boolean readFirst(ProtoMessage series) {
        walkFirst(series);
        return add(body, labelsFrom, labelsTo - labelsFrom);
    }

    /// As [#readFirst], for version 2.0. Each request numbers its symbols anew, so the key has
    /// their bytes. It has the metadata too, so that a change of that is decoded.
    boolean readSecond(ProtoMessage series, List<ProtoMessage> symbols) {
        walkSecond(series);
        isPlain &= sampleCount == 1;
        keySize = 0;
        for (at = labelsFrom; isPlain && at < labelsTo; ) {
            addSymbol(LABEL, varint(labelsTo), symbols);
        }
        for (at = metadataFrom; isPlain && at < metadataTo; ) {
            int tag = body[at++];
            int from = at;
            long number = varint(metadataTo);
            switch (tag) {
                case TYPE -> addToKey(tag, from, at - from);
                case HELP, UNIT -> addSymbol(tag, number, symbols);
                default -> isPlain = false;
            }
        }
        return add(key, 0, keySize);
    }

    private void addSymbol(int tag, long number, List<ProtoMessage> symbols) {
        isPlain &= number >= 0 && number < symbols.size();
        if (isPlain) {
            var symbol = symbols.get((int) number);
            addToKey(tag, symbol.from(), symbol.length());
        }
    }

    private void addToKey(int tag, int from, int length) {
        isPlain &= length <= key.length - keySize - 3;
        if (isPlain) {
            key[keySize] = (byte) tag;
            key[keySize + 1] = (byte) length;
            key[keySize + 2] = (byte) (length >> 8);
            System.arraycopy(body, from, key, keySize + 3, length);
            keySize += length + 3;
        }
    }

    private boolean add(byte[] bytes, int from, int length) {
        boolean isSingle =
                isPlain
                        && hasOnlyFloats
                        && sampleCount == 1
                        && length <= KEY_BYTES_MAX
                        && SampleColumns.isInBounds(times[0]);
        if (isSingle) {
            singles.add(bytes, from, length, times[0], values[0]);
        }
        return isSingle;
    }
}
