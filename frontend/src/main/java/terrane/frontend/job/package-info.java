/// Runs work that belongs to no client. Every frontend runs a [LeaseScheduler] for flows and one
/// for rules, and a lease in the catalog lets one frontend run a job at a time. No clocks of two
/// machines are compared: [LeaseWatch] says when a lease has expired. [MetricsRecorder] needs no
/// lease.
@NullMarked
package terrane.frontend.job;

import org.jspecify.annotations.NullMarked;
