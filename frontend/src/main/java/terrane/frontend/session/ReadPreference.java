package terrane.frontend.session;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.Duration;
import java.util.Locale;

/// Which replicas answer the queries of a session.
///
/// @param maxStaleness for how long a write may be missing from a follower's answer; zero for
///   linearizable reads
public record ReadPreference(Mode mode, Duration maxStaleness) {
    public static final ReadPreference LEADER = new ReadPreference(Mode.LEADER, Duration.ZERO);

    /// Far below the time for which the files of an old manifest are kept.
    public static final Duration STALENESS_LIMIT = Duration.ofMinutes(1);

    public enum Mode {
        LEADER,
        /// Refuses tables without followers.
        FOLLOWER,
        /// Reads tables without followers from their leaders.
        FOLLOWER_PREFERRED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param parameter the name of the variable or header, for the error
    ReadPreference withMode(String parameter, String text) {
        for (var each : Mode.values()) {
            if (each.label().equalsIgnoreCase(text)) {
                return new ReadPreference(each, maxStaleness);
            }
        }
        throw TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s cannot be %s; write leader, follower or follower_preferred",
                parameter,
                TerraneException.quoted(text));
    }

    ReadPreference withMaxStaleness(String parameter, Duration staleness) {
        if (staleness.compareTo(STALENESS_LIMIT) > 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s cannot be more than a minute; write for example 10s, or 0 for reads that"
                            + " miss no write",
                    parameter);
        }
        return new ReadPreference(mode, staleness);
    }
}
