package terrane.frontend.protocol.grpc;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.frontend.write.proto.ProtoMessage;

import java.io.IOException;
import java.time.Instant;

/// Reads the rows that an ingester sends for one table.
public final class IngesterTarget {
    private IngesterTarget() {}

    public static void read(byte[] input) {
        try {
            var rows = new IngesterRows(new ProtoMessage(input, 0, input.length));
            var schema = new TableSchema(1, rows.columns(), MergeMode.LAST_ROW);
            var _ =
                    rows.bind(
                            new Table(
                                    TableId.FIRST,
                                    TableName.of(rows.table()),
                                    schema,
                                    PartitionRule.SINGLE),
                            false,
                            Instant.EPOCH);
        } catch (IOException e) {
            throw new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, "malformed", e);
        }
    }
}
