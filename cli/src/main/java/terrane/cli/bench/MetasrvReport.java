package terrane.cli.bench;

import tools.jackson.databind.ObjectMapper;

import java.util.Locale;

/// The result of `terrane bench metasrv`. The names of the components are those in its JSON.
///
/// @param leaderCpu processors that the metasrv leader kept busy
/// @param followerCpu the same of each other metasrv
/// @param plan how long the balancer planned the next moves
record MetasrvReport(
        int datanodes,
        int regions,
        double leaderCpu,
        double followerCpu,
        LeaderChange change,
        LatencySummary plan) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// What happened after the leader was killed or frozen.
    ///
    /// @param millis until every datanode had renewed its leases with the next leader
    /// @param leastLeaseMillis the least time that was left on a lease
    /// @param lost datanodes whose leases expired meanwhile
    /// @param notRenewed datanodes that had not renewed them after a minute
    /// @param regionsWithoutLease in the end
    record LeaderChange(
            long millis,
            long leastLeaseMillis,
            int lost,
            int notRenewed,
            long regionsWithoutLease) {}

    /// Whether no lease expired.
    boolean isClean() {
        return change.lost() == 0 && change.notRenewed() == 0 && change.regionsWithoutLease() == 0;
    }

    String json() {
        return JSON.writeValueAsString(this);
    }

    String text() {
        return String.format(
                Locale.ROOT,
                """
                %d datanodes, %d regions
                processor time of the metasrv leader   %5.1f %% of one core
                of each other metasrv                  %5.1f %%
                change of the leader                   %5.2f s until all leases were renewed
                least time left on a lease             %5.2f s
                leases expired on %d datanodes; not renewed after a minute: %d datanodes, %d regions
                plan of the balancer                   %5.1f ms, at most %.1f ms\
                """,
                datanodes,
                regions,
                100 * leaderCpu,
                100 * followerCpu,
                change.millis() / 1e3,
                change.leastLeaseMillis() / 1e3,
                change.lost(),
                change.notRenewed(),
                change.regionsWithoutLease(),
                plan.p50(),
                plan.max());
    }
}
