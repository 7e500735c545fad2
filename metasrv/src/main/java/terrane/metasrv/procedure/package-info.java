/// Runs the procedures of the metasrv, each on a virtual thread of its own, and holds those that
/// change tables and snapshots.
///
/// A state is durable before its step is carried out, and every step is idempotent, so a new
/// metasrv leader continues where the last one stopped. No object of this package, or of
/// `migration`, `failover` and `placement`, is used for more than one leadership.
@NullMarked
package terrane.metasrv.procedure;

import org.jspecify.annotations.NullMarked;
