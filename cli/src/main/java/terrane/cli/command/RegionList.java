package terrane.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.process.ExitCode;
import terrane.core.Quoting;

import java.util.concurrent.Callable;

/// `terrane region list`.
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        description = "Lists the regions, and the datanodes that lead and follow them.",
        footer = {"", ExitCode.HELP})
final class RegionList implements Callable<Integer> {
    @Mixin private FrontendOptions options = new FrontendOptions();

    @Option(names = "--table", paramLabel = "NAME", description = "only regions of this table")
    private String table = "";

    @Option(
            names = "--shares",
            description =
                    "list each region's number and which series it holds, with neighbours next to"
                            + " each other")
    private boolean shares;

    @Override
    public Integer call() throws InterruptedException {
        var where = table.isEmpty() ? "" : " WHERE table_name = " + Quoting.text(table);
        var sql = shares ? sharesQuery(where) : peersQuery(where);
        try (var client = options.open()) {
            var rows = client.query(sql);
            options.print(rows);
        }
        return ExitCode.OK;
    }

    private static String peersQuery(String where) {
        return "SELECT table_schema AS database, table_name AS \"table\", region_id, peer_id,"
                + " peer_addr, is_leader, status FROM information_schema.region_peers"
                + where
                + " ORDER BY table_schema, table_name, region_id, peer_id";
    }

    /// After a split, the numbers of regions say nothing about their order.
    private static String sharesQuery(String where) {
        return "SELECT table_schema AS database, table_name AS \"table\","
                + " CAST(substr(partition_name, 2) AS BIGINT) AS number,"
                + " greptime_partition_id AS region_id,"
                + " coalesce(partition_description, 'all series') AS holds"
                + " FROM information_schema.partitions"
                + where
                + " ORDER BY table_schema, table_name, partition_ordinal_position";
    }
}
