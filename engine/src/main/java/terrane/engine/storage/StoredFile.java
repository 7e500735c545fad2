package terrane.engine.storage;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

/// A data file in shared storage.
///
/// @param sizeBytes as the manifest says
public record StoredFile(String object, long sizeBytes) {
    /// Fetches a range with one request.
    ///
    /// @throws TerraneException.Corrupt if the object does not exist or is too short
    public byte[] read(ObjectStore store, long position, int length, StoreTraffic traffic)
            throws InterruptedException {
        byte[] range =
                store.read(object, position, length)
                        .filter(bytes -> bytes.length == length)
                        .orElseThrow(() ->
                                TerraneException.corrupt(
                                        ErrorCode.CORRUPT_FILE,
                                        "data file is not in the store, or shorter than the"
                                                + " manifest says: object=%s sizeBytes=%d",
                                        object,
                                        sizeBytes));
        traffic.addRequest(length);
        return range;
    }
}
