package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.table.AppendSwitch;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableAlteration.SetOption;
import terrane.core.table.TableName;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.AlterTable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Turns on the append mode of a table that has merged its rows so far (decision 0065): stops its
/// deletes, has all versions of its rows merged, and only then changes the mode.
final class AppendModeDdl {
    private final MetasrvClient metasrv;
    private final Randomness randomness;
    private final Duration atMost;

    /// @param atMost for one change of the schema
    AppendModeDdl(MetasrvClient metasrv, Randomness randomness, Duration atMost) {
        this.metasrv = metasrv;
        this.randomness = randomness;
        this.atMost = atMost;
    }

    static boolean isWanted(Table table, List<TableAlteration> alterations) {
        return table.schema().mergeMode() != MergeMode.APPEND
                && alterations.stream()
                        .anyMatch(each ->
                                each instanceof SetOption(var name, var value)
                                        && name.equals("append_mode")
                                        && value.filter("true"::equalsIgnoreCase).isPresent());
    }

    /// Makes all changes of the request or none.
    FrontendRequest.TableDescription alter(AlterTable request) throws InterruptedException {
        var table = request.name();
        checkDatanodes();
        try {
            // A leader may admit a delete until it has applied the first change. The second one
            // lies behind all these in the log, so the flush has them.
            var _ = prepare(table);
            String attempt = prepare(table);
            metasrv.call(new FrontendRequest.FlushTable(table), FrontendRequest.FLUSH_TIMEOUT);
            metasrv.call(
                    new FrontendRequest.CompactTable(table), FrontendRequest.COMPACTION_TIMEOUT);
            checkDatanodes();
            var all = new ArrayList<>(request.alterations());
            all.addFirst(new SetOption(AppendSwitch.PREPARED, Optional.of(attempt)));
            return send(new AlterTable(table, all));
        } catch (TerraneException e) {
            try {
                var _ = send(preparing(table, Optional.empty()));
            } catch (TerraneException also) {
                e.addSuppressed(also); // the next DELETE says how to end the preparation
            }
            throw e;
        }
    }

    private String prepare(TableName table) throws InterruptedException {
        String attempt = HexFormat.of().toHexDigits(randomness.nextLong());
        var _ = send(preparing(table, Optional.of(attempt)));
        return attempt;
    }

    private static AlterTable preparing(TableName table, Optional<String> attempt) {
        return new AlterTable(table, List.of(new SetOption(AppendSwitch.PREPARING, attempt)));
    }

    private FrontendRequest.TableDescription send(AlterTable request) throws InterruptedException {
        return metasrv.call(request, request.repeat(), atMost);
    }

    private void checkDatanodes() throws InterruptedException {
        for (var node : metasrv.call(new FrontendRequest.ListNodes(), atMost).nodes()) {
            if (node.kind().equals("DATANODE")
                    && (node.alive() || node.regions() > 0)
                    && !AppendSwitch.isKnownTo(node.version().orElse(""))) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED,
                        "a datanode is too old to turn on append_mode; restart it with this"
                                + " release first: peer_id=%d",
                        node.id());
            }
        }
    }
}
