package terrane.engine.recovery;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.RecoveryCodec;
import terrane.core.recovery.RecoveryRecords;
import terrane.core.recovery.WalReplacement;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.CreateResult;
import terrane.engine.storage.StorageMark;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keeps the records of recoveries on shared storage:
///
///     recovery/catalog/<number, 18 digits>
///     recovery/wal/<topic of the successor>
public final class RecoveryStore implements RecoveryRecords {
    private static final String COPIES = "recovery/catalog/";
    private static final String REPLACEMENTS = "recovery/wal/";
    private static final Pattern COPY = Pattern.compile(COPIES + "([0-9]{18})");

    private final ObjectStore store;

    public RecoveryStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public void checkOwner(ClusterId cluster) throws InterruptedException {
        StorageMark.check(store, cluster);
    }

    @Override
    public List<Long> copyNumbers() throws InterruptedException {
        return store.list(COPIES).stream()
                .map(object -> COPY.matcher(object.name()))
                .filter(Matcher::matches)
                .map(name -> Long.parseLong(name.group(1)))
                .toList();
    }

    /// The name of a copy's object.
    public static String copyName(long number) {
        return COPIES + "%018d".formatted(number);
    }

    @Override
    public Optional<NumberedCopy> readCopy(long number) throws InterruptedException {
        var copy = read(copyName(number), RecoveryCodec::decodeCopy);
        if (copy.isPresent() && copy.get().number() != number) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_RECORD,
                    "the copy of the catalog has another number than its name says: object=%s",
                    copyName(number));
        }
        return copy;
    }

    private <T> Optional<T> read(String name, Function<byte[], T> decoder)
            throws InterruptedException {
        try {
            return store.read(name).map(decoder);
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(e.code(), e.text() + ": object=" + name, e);
        }
    }

    @Override
    public boolean createCopy(NumberedCopy copy) throws InterruptedException {
        return store.create(copyName(copy.number()), RecoveryCodec.encode(copy))
                == CreateResult.CREATED;
    }

    @Override
    public void deleteCopy(long number) throws InterruptedException {
        store.delete(copyName(number));
    }

    @Override
    public List<WalReplacement> replacements() throws InterruptedException {
        var all = new ArrayList<WalReplacement>();
        for (var object : store.list(REPLACEMENTS)) {
            read(object.name(), RecoveryCodec::decodeReplacement).ifPresent(all::add);
        }
        all.sort(Comparator.comparingInt(each -> -each.successor().generation()));
        return all;
    }

    /// The replacement that has created this topic.
    public Optional<WalReplacement> replacement(WalPartition successor)
            throws InterruptedException {
        return read(REPLACEMENTS + successor.topic(), RecoveryCodec::decodeReplacement);
    }

    /// Does nothing if there is a replacement with this successor.
    ///
    /// @throws TerraneException.Unavailable if the outcome is not known
    void create(WalReplacement replacement) throws InterruptedException {
        var name = REPLACEMENTS + replacement.successor().topic();
        if (store.create(name, RecoveryCodec.encode(replacement)) == CreateResult.UNKNOWN) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "the shared storage has not confirmed an object; repeat the command: object=%s",
                    name);
        }
    }
}
