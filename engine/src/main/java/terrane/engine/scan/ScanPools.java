package terrane.engine.scan;

import terrane.engine.parquet.RangeReader;
import terrane.engine.region.SourceFile;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Threads for scans of local files, and others for those that may wait for shared storage. So a
/// slow store does not hold up the former.
record ScanPools<P>(P local, P remote) {
    /// @param pool makes one, from the beginning of its threads' names
    static <P> ScanPools<P> of(Function<String, P> pool) {
        return new ScanPools<>(pool.apply(""), pool.apply("remote-"));
    }

    P choose(List<SourceFile> files) {
        for (var file : files) {
            if (RangeReader.Served.has(file.path())) {
                return remote;
            }
        }
        return local;
    }

    void forEach(Consumer<P> action) {
        action.accept(local);
        action.accept(remote);
    }
}
