package terrane.frontend.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.TimeStampMilliVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.junit.jupiter.api.Test;

import terrane.core.scan.RowRequest.Selection;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.rpc.ReplyStream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/// Rows of a region are `value host time`; the host and the time are keys.
class RowMergeTest {
    private static List<Long> merged(Selection selection, List<List<String>> regions)
            throws IOException, InterruptedException {
        var values = new ArrayList<Long>();
        try (var allocator = new RootAllocator()) {
            var streams = new ArrayList<ReplyStream<ScanChunk>>();
            for (var parts : regions) {
                streams.add(stream(allocator, parts, selection instanceof Selection.Last));
            }
            try (var merge = new RowMerge(allocator, selection, streams)) {
                int count;
                do {
                    try (var rows = merge.next()) {
                        assertThat(rows.getFieldVectors()).hasSize(1);
                        count = rows.getRowCount();
                        for (int row = 0; row < count; row++) {
                            values.add(((BigIntVector) rows.getVector(0)).get(row));
                        }
                    }
                } while (count > 0);
            }
        }
        return values;
    }

    /// @param parts each a few rows, divided by commas
    private static ReplyStream<ScanChunk> stream(
            RootAllocator allocator, List<String> parts, boolean hasTag) throws IOException {
        Deque<ScanChunk> chunks = new ArrayDeque<>();
        for (var part : parts) {
            var rows = part.isEmpty() ? new String[0] : part.split(",", -1);
            chunks.add(new ScanChunk(rows.length, arrow(allocator, rows, hasTag)));
        }
        return new ReplyStream<>() {
            @Override
            public Optional<ScanChunk> next() {
                return Optional.ofNullable(chunks.poll());
            }

            @Override
            public void close() {
                chunks.clear();
            }
        };
    }

    private static byte[] arrow(RootAllocator allocator, String[] rows, boolean hasTag)
            throws IOException {
        var out = new ByteArrayOutputStream();
        try (var values = new BigIntVector("v", allocator);
                var hosts = new VarCharVector("host", allocator);
                var times = new TimeStampMilliVector("ts", allocator)) {
            for (int i = 0; i < rows.length; i++) {
                var cells = rows[i].split(" ", -1);
                values.setSafe(i, Long.parseLong(cells[0]));
                if (cells[1].equals("null")) {
                    hosts.setNull(i);
                } else {
                    hosts.setSafe(i, cells[1].getBytes(StandardCharsets.UTF_8));
                }
                times.setSafe(i, Long.parseLong(cells[2]));
            }
            values.setValueCount(rows.length);
            hosts.setValueCount(rows.length);
            times.setValueCount(rows.length);
            var root =
                    new VectorSchemaRoot(
                            hasTag ? List.of(values, hosts, times) : List.of(values, times));
            try (var writer = new ArrowStreamWriter(root, null, Channels.newChannel(out))) {
                writer.writeBatch();
            }
        }
        return out.toByteArray();
    }

    @Test
    void rowsComeInOrderOfTime() throws Exception {
        var regions =
                List.of(
                        List.of("1 a 10,2 a 20", "3 a 30"),
                        List.of("4 b 15"),
                        List.of("", "5 c 40"));
        assertThat(merged(new Selection.ByTime(false), regions))
                .containsExactly(1L, 4L, 2L, 3L, 5L);
    }

    @Test
    void newestComesFirstIfTheOrderIsDescending() throws Exception {
        var regions = List.of(List.of("3 a 30,2 a 20", "1 a -10"), List.of("4 b 15"), List.of(""));
        assertThat(merged(new Selection.ByTime(true), regions)).containsExactly(3L, 2L, 4L, 1L);
    }

    @Test
    void ofEqualTimesTheEarlierRegionsRowComesFirst() throws Exception {
        var regions = List.of(List.of("2 a 4"), List.of("1 b 5,3 b 4"), List.of("4 c 4"));
        assertThat(merged(new Selection.ByTime(true), regions)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void lastRowOfAGroupIsTheNewestOfAllRegions() throws Exception {
        var regions =
                List.of(
                        List.of("1 a 10", "2 b 20,3 null 5"),
                        List.of("4 a 11,5 c 1", "6 null 4"),
                        List.of("7 b 19"));
        assertThat(merged(new Selection.Last(List.of(1)), regions)).containsExactly(4L, 2L, 5L, 3L);
    }

    @Test
    void regionsWithoutRowsGiveNone() throws Exception {
        var regions = List.of(List.of(""), List.of(""));
        assertThat(merged(new Selection.ByTime(true), regions)).isEmpty();
    }

    /// Short and long runs of rows of one region.
    @Test
    void anyNumberOfRowsOfOneRegionMayFollowEachOther() throws Exception {
        var random = new Random(7);
        for (int round = 0; round < 50; round++) {
            var regions = List.of(new ArrayList<Integer>(), new ArrayList<Integer>());
            for (int time = 0; time < 300; ) {
                var region = regions.get(random.nextInt(2));
                int end = time + 1 + random.nextInt(1 << random.nextInt(8));
                while (time < end) {
                    region.add(time++);
                }
            }
            var parts =
                    regions.stream()
                            .map(times ->
                                    times.stream()
                                            .map(time -> "%d x%04d 0".formatted(time, time))
                                            .collect(Collectors.joining(",")))
                            .map(List::of)
                            .toList();
            assertThat(merged(new Selection.Last(List.of(1)), parts))
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .hasSize(regions.getFirst().size() + regions.getLast().size());
        }
    }
}
