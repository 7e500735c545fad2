package terrane.datanode.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TextFormat;
import terrane.core.scan.TimeRange;
import terrane.core.table.Literal;
import terrane.datanode.maintenance.FlushFixture;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.TextChunk;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// A datanode writes rows as clients receive them.
class TextRepliesTest {
    @TempDir Path folder;
    private FlushFixture fixture;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder);
        fixture.leader.write(1, 1);
        fixture.leader.write(1, 2);
        fixture.flush();
        fixture.leader.write(1, 3);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private RegionRequest.SelectText request(TextFormat format, List<Predicate> conditions) {
        return new RegionRequest.SelectText(
                TwoNodes.REGION,
                FlushFixture.EPOCH,
                fixture.leader.node.incarnation(),
                new RowRequest(
                        new ScanRequest(
                                List.of(1, 2), TimeRange.ALL, conditions, ScanRequest.NO_LIMIT),
                        new RowRequest.Selection.All()),
                format);
    }

    private String text(RegionRequest.SelectText request) throws InterruptedException {
        var text = new StringBuilder();
        fixture.requests.read(
                request,
                reply -> text.append(StandardCharsets.UTF_8.decode(((TextChunk) reply).text())));
        return text.toString();
    }

    @Test
    void rowsOfFilesAndMemoryAreText() throws Exception {
        assertThat(text(request(TextFormat.JSON, List.of()))).isEqualTo(",[1,1],[2,2],[3,3]");
        assertThat(text(request(TextFormat.CSV, List.of()))).isEqualTo("1,1\r\n2,2\r\n3,3\r\n");
    }

    @Test
    void rowsMeetTheConditions() throws Exception {
        var above = new Predicate.Compare(2, Operator.GT, new Literal.Whole(2));
        assertThat(text(request(TextFormat.JSON, List.of(above)))).isEqualTo(",[3,3]");
        var none = new Predicate.Compare(2, Operator.GT, new Literal.Whole(3));
        assertThat(text(request(TextFormat.JSON, List.of(none)))).isEmpty();
    }

    /// A client has gone.
    @Test
    void closedReaderEndsTheScan() {
        var request = request(TextFormat.JSON, List.of());
        assertThatThrownBy(() ->
                        fixture.requests.read(
                                request,
                                _ -> {
                                    throw TerraneException.unavailable(
                                            ErrorCode.UNREACHABLE, "the reader has gone");
                                }))
                .hasMessageContaining("the reader has gone");
    }
}
