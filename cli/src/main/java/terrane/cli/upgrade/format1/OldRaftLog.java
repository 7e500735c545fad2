package terrane.cli.upgrade.format1;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What Ratis has stored for one metasrv: its latest snapshot and the entries after it. Reading
/// starts no server and changes no file.
///
/// @param term of the last entry; 0 if there is none
/// @param index of the last entry; -1 if there is none
record OldRaftLog(long term, long index, Optional<byte[]> snapshot, List<byte[]> entries) {
    /// Raft's order: of the logs of a majority, the last one has every committed entry.
    static final Comparator<OldRaftLog> BY_RECENCY =
            Comparator.comparingLong(OldRaftLog::term).thenComparingLong(OldRaftLog::index);

    private static final Pattern SNAPSHOT =
            Pattern.compile("snapshot\\.([0-9]{1,18})_([0-9]{1,18})");
    private static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf("32MB");

    /// @param group Ratis' folder
    /// @throws TerraneException.Corrupt if entries are missing
    static OldRaftLog read(Path group) throws IOException {
        var start = readSnapshot(group);
        long term = start.term();
        long index = start.index();
        var entries = new ArrayList<byte[]>();
        for (var entry : readSegments(group)) {
            if (entry.getIndex() <= start.index()) {
                continue;
            }
            if (entry.getIndex() != index + 1) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_RECORD,
                        "the Raft log lacks entries; restore the folder from a copy: folder=%s"
                                + " index=%d",
                        group,
                        index + 1);
            }
            term = entry.getTerm();
            index = entry.getIndex();
            if (entry.hasStateMachineLogEntry()) {
                entries.add(entry.getStateMachineLogEntry().getLogData().toByteArray());
            }
        }
        return new OldRaftLog(term, index, start.snapshot(), entries);
    }

    /// The log up to its latest snapshot.
    static OldRaftLog readSnapshot(Path group) throws IOException {
        var folder = group.resolve("sm");
        var latest =
                list(folder).stream()
                        .map(file -> SNAPSHOT.matcher(String.valueOf(file.getFileName())))
                        .filter(Matcher::matches)
                        .max(Comparator.comparingLong(name -> Long.parseLong(name.group(2))));
        if (latest.isEmpty()) {
            return new OldRaftLog(0, -1, Optional.empty(), List.of());
        }
        var name = latest.get();
        return new OldRaftLog(
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                Optional.of(Files.readAllBytes(folder.resolve(name.group()))),
                List.of());
    }

    private static List<LogEntryProto> readSegments(Path group) throws IOException {
        var segments =
                list(group.resolve("current")).stream()
                        .filter(file ->
                                String.valueOf(file.getFileName())
                                        .matches("log_([0-9]+-|inprogress_)[0-9]+"))
                        .filter(file -> file.toFile().length() > 0)
                        .map(LogSegmentPath::matchLogSegment)
                        .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                        .toList();
        var entries = new ArrayList<LogEntryProto>();
        for (var segment : segments) {
            LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    ENTRY_BYTES_MAX,
                    RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                    null,
                    entries::add);
        }
        return entries;
    }

    private static List<Path> list(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (var files = Files.list(folder)) {
            return files.toList();
        }
    }

    /// Applies all entries, also those that were not committed: a metasrv with this log could have
    /// become the leader and committed them.
    ///
    /// @throws TerraneException.Corrupt if the log is damaged or of another format
    OldCatalog replay() {
        var catalog = snapshot.map(OldSnapshot::read).orElseGet(OldCatalog::new);
        changes().forEach(new OldChanges(catalog)::apply);
        return catalog;
    }

    Stream<byte[]> changes() {
        return entries.stream().flatMap(entry -> OldChanges.split(entry).stream());
    }

    void encode(ByteWriter out) {
        out.varint(term)
                .signed(index)
                .optional(snapshot, ByteWriter::bytes)
                .list(entries, ByteWriter::bytes);
    }

    static OldRaftLog decode(ByteReader in) {
        return new OldRaftLog(
                in.varint(),
                in.signed(),
                in.optional(ByteReader::bytes),
                in.list(ByteReader::bytes));
    }
}
