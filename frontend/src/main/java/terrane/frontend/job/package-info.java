/// Runs work that belongs to no client. Every frontend runs a [LeaseScheduler] for each kind of
/// job, and a lease in the catalog lets one frontend run a job at a time. No clocks of two machines
/// are compared: [LeaseWatch] says when a lease has expired.
@NullMarked
package terrane.frontend.job;

import org.jspecify.annotations.NullMarked;
