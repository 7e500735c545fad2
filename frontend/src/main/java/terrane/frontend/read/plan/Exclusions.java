package terrane.frontend.read.plan;

import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.query.plan.ParsedQuery;

import java.util.Map;
import java.util.Optional;

/// Notes why a statement cannot run by some methods, in a map of reasons that `EXPLAIN` shows.
public final class Exclusions {
    public static final String NO_LEADER = "a region has no leader at the moment";

    public static final String DIRECT_SCAN_OFF = "direct_scan is off";

    static final String NOT_ONLY_TABLES = "it reads something else than stored tables";

    private Exclusions() {}

    public static void excludeDirectScan(String reason, Map<Method, String> excluded) {
        excluded.putIfAbsent(Method.AGGREGATES, reason);
        excluded.putIfAbsent(Method.ROWS, reason);
    }

    public static Optional<QueryPlan> notOnDatanodes(String reason, Map<Method, String> excluded) {
        excluded.putIfAbsent(Method.DATANODE, reason);
        excluded.putIfAbsent(Method.DISTRIBUTED, reason);
        return Optional.empty();
    }

    static <Q> Optional<Q> found(
            ParsedQuery<Q> parsed, Method method, Map<Method, String> excluded) {
        if (parsed.query().isEmpty()) {
            excluded.put(method, parsed.reason());
        }
        return parsed.query();
    }

    /// Whether a method was left out only because a region has no leader.
    public static boolean lacksLeader(Map<Method, String> excluded) {
        return NO_LEADER.equals(excluded.get(Method.PUSHDOWN))
                || NO_LEADER.equals(excluded.get(Method.DATANODE));
    }

    public static boolean mayRewrite(Map<Method, String> excluded) {
        return !DIRECT_SCAN_OFF.equals(excluded.get(Method.PUSHDOWN));
    }
}
