package terrane.datanode;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.TerraneException;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.time.Durations;
import terrane.datanode.write.NumberedTables;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What a datanode is told at start.
///
/// @param rpcBind where it listens; port 0 picks one
/// @param rpcAdvertised as others reach it; its port 0 stands for the one that was picked
/// @param httpBind `/health`, `/ready` and `/metrics`; port 0 picks one
/// @param browsers refuses HTTP requests of foreign web pages
/// @param metasrvs their RPC addresses
/// @param folder for the file cache, files being written, and what DuckDB spills; may be lost
/// @param ack what proves that a write may be acknowledged
/// @param numbered the tables whose log records name series by numbers
/// @param cleanup when it deletes what regions no longer need
public record DatanodeConfig(
        PeerId peer,
        Address rpcBind,
        Address rpcAdvertised,
        Address httpBind,
        BrowserRequestCheck browsers,
        List<Address> metasrvs,
        Path folder,
        AckMode ack,
        NumberedTables numbered,
        Limits limits,
        Cleanup cleanup,
        FlushLimits flush) {

    public DatanodeConfig {
        metasrvs = List.copyOf(metasrvs);
    }

    /// How far the files of a region may lag behind its log.
    ///
    /// @param age rows are flushed before they are this old
    /// @param records a region is flushed before its partition has this many records, of any
    ///   region, behind those that the region still needs
    public record FlushLimits(Duration age, long records) {
        private static final Duration AGE_MIN = Duration.ofSeconds(1);
        private static final Duration AGE_MAX = Duration.ofDays(365);

        public static final FlushLimits DEFAULT = new FlushLimits(Duration.ofMinutes(10), 100_000);

        /// @throws TerraneException.Rejected if a limit is out of range
        public FlushLimits {
            if (age.compareTo(AGE_MIN) < 0 || age.compareTo(AGE_MAX) > 0) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "set datanode.region.flush.age to between 1s and 365d: given=%s",
                        Durations.format(age));
            }
            if (records < 1) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "set datanode.region.flush.records to 1 or more: given=%d",
                        records);
            }
        }
    }

    /// What a datanode may use.
    ///
    /// @param regionFlushBytes a region with more unflushed bytes is flushed
    /// @param memtableBytesMax for unflushed rows of all regions: at half of it the largest is
    ///   flushed, at all of it writes are refused until memory is free
    /// @param duckBytesMax for everything DuckDB holds
    /// @param duckThreads that DuckDB computes with
    /// @param cacheBytesMax for local copies of data files
    /// @param connectTimeout how long it looks for a metasrv leader at start
    public record Limits(
            long regionFlushBytes,
            long memtableBytesMax,
            long duckBytesMax,
            int duckThreads,
            long cacheBytesMax,
            Duration connectTimeout) {
        /// For a machine of a few gigabytes that it shares with others.
        public static final Limits SMALL =
                new Limits(64L << 20, 512L << 20, 512L << 20, 2, 4L << 30, Duration.ofMinutes(1));
    }

    /// When files on shared storage are deleted that no region needs any more.
    ///
    /// @param interval between two rounds
    /// @param gracePeriod how long a file must have been seen without a manifest that names it;
    ///   longer than the longest scan
    /// @param listInterval between two looks at a region that changes, each of which lists its
    ///   files
    public record Cleanup(Duration interval, Duration gracePeriod, Duration listInterval) {
        /// A query ends within a minute. Listing files costs money on S3: six looks an hour at a
        /// region that changes, and one a day at the others.
        public static final Cleanup DEFAULT =
                new Cleanup(Duration.ofMinutes(1), Duration.ofHours(1), Duration.ofMinutes(10));
    }
}
