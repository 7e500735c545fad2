package terrane.metasrv.admin;

import terrane.core.access.Audience;

import java.util.Arrays;
import java.util.Optional;

/// The endpoints of the admin API, and who may use each of them.
enum AdminEndpoint {
    HEALTH("/admin/health", Audience.EVERYBODY),
    PROBE("/health", Audience.EVERYBODY),
    READY("/ready", Audience.EVERYBODY),
    METRICS("/metrics", Audience.EVERYBODY),
    LEADER("/admin/leader", Audience.EVERYBODY),
    /// Shows where tables are divided, which are values of their rows.
    ROUTE("/admin/route", Audience.READERS),
    REGION_MIGRATION("/admin/region-migration", Audience.OPERATORS),
    SPLIT("/admin/region/split", Audience.OPERATORS),
    MERGE("/admin/region/merge", Audience.OPERATORS),
    CHANGE_WAL("/admin/region/change-wal", Audience.OPERATORS),
    WAL_TOPICS("/admin/wal/topics", Audience.OPERATORS),
    PROCEDURE("/admin/procedure", Audience.OPERATORS),
    PROCEDURES("/admin/procedures", Audience.OPERATORS),
    LIVE("/admin/live", Audience.OPERATORS),
    HISTORY("/admin/history", Audience.OPERATORS),
    CANCEL("/admin/procedure/cancel", Audience.OPERATORS),
    /// For the console.
    LOGIN("/admin/login", Audience.USERS),
    LOGOUT("/admin/logout", Audience.USERS),
    HEARTBEAT("/admin/heartbeat", Audience.OPERATORS),
    NODE_LEASE("/admin/node-lease", Audience.OPERATORS),
    MEMBERS("/admin/members", Audience.OPERATORS),
    FORMAT("/admin/format", Audience.OPERATORS),
    QUARANTINE("/admin/quarantine", Audience.OPERATORS),
    SKIP("/admin/region/skip", Audience.OPERATORS),
    DRAIN("/admin/drain", Audience.OPERATORS),
    UNDRAIN("/admin/undrain", Audience.OPERATORS),
    DRAINS("/admin/drains", Audience.OPERATORS),
    REMOVE_NODE("/admin/node/remove", Audience.OPERATORS),
    MAINTENANCE("/admin/maintenance", Audience.OPERATORS),
    MAINTENANCE_STATUS("/admin/maintenance/status", Audience.OPERATORS),
    BALANCE_PLAN("/admin/balance/plan", Audience.OPERATORS),
    BALANCE_EXPLAIN("/admin/balance/explain", Audience.OPERATORS),
    BALANCE_POLICY("/admin/balance/policy", Audience.OPERATORS),
    BALANCE_RUN("/admin/balance/run", Audience.OPERATORS),
    BALANCE_MODE("/admin/balance/mode", Audience.OPERATORS),
    BALANCE_PIN("/admin/balance/pin", Audience.OPERATORS),
    BEGIN_MAINTENANCE("/admin/maintenance/begin", Audience.OPERATORS),
    END_MAINTENANCE("/admin/maintenance/end", Audience.OPERATORS),
    ENABLE_MAINTENANCE("/admin/maintenance/enable", Audience.OPERATORS),
    DISABLE_MAINTENANCE("/admin/maintenance/disable", Audience.OPERATORS),
    /// Contains the hashes of all passwords.
    BACKUP("/admin/backup", Audience.ADMINISTRATORS),
    RAISE_FORMAT("/admin/format/raise", Audience.ADMINISTRATORS),
    REPLACE_MEMBER("/admin/member/replace", Audience.ADMINISTRATORS);

    private final String path;
    private final Audience audience;

    AdminEndpoint(String path, Audience audience) {
        this.path = path;
        this.audience = audience;
    }

    static Optional<AdminEndpoint> of(String path) {
        return Arrays.stream(values()).filter(endpoint -> endpoint.path.equals(path)).findFirst();
    }

    String path() {
        return path;
    }

    Audience audience() {
        return audience;
    }

    /// Whether it changes the cluster, or copies what is secret.
    boolean isChange() {
        return switch (this) {
            case REGION_MIGRATION,
                    SPLIT,
                    MERGE,
                    CHANGE_WAL,
                    WAL_TOPICS,
                    CANCEL,
                    SKIP,
                    DRAIN,
                    UNDRAIN,
                    REMOVE_NODE,
                    BALANCE_POLICY,
                    BALANCE_RUN,
                    BALANCE_MODE,
                    BALANCE_PIN,
                    BEGIN_MAINTENANCE,
                    END_MAINTENANCE,
                    ENABLE_MAINTENANCE,
                    DISABLE_MAINTENANCE,
                    BACKUP,
                    RAISE_FORMAT,
                    REPLACE_MEMBER ->
                    true;
            default -> false;
        };
    }

    /// Whether every metasrv can answer. Only the leader can answer the others.
    boolean isForAnyMetasrv() {
        return switch (this) {
            case HEALTH, PROBE, READY, LEADER, METRICS -> true;
            default -> false;
        };
    }
}
