package terrane.metasrv.raft;

import terrane.core.Address;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// The metasrvs that run in one process, as in `terrane up`. Their leader needs no entry in the log
/// to learn that it still leads: a member enters a later term before it votes in it, so there is no
/// later leader while all are in the leader's term.
///
/// Thread-safe.
public final class LocalMembers {
    private final Map<Address, LongSupplier> terms = new ConcurrentHashMap<>();

    void add(Address raft, LongSupplier term) {
        terms.put(raft, term);
    }

    void remove(Address raft) {
        terms.remove(raft);
    }

    /// Whether all these members run in this process and are in this term.
    boolean areInTerm(Collection<Address> members, long term) {
        for (var member : members) {
            var local = terms.get(member);
            if (local == null || local.getAsLong() != term) {
                return false;
            }
        }
        return true;
    }
}
