/// Writes clients' rows to the leaders of their regions. [WriteService] checks the privilege and
/// creates what is missing, [Inserter] splits the rows by region, and a [RegionBatchSender] for
/// each batch repeats it until a leader acknowledges it or the time is over.
///
/// Invariants: a batch keeps its idempotency key in every attempt; a write succeeds only when every
/// batch is acknowledged; an error says which rows were written, which were not, and for which that
/// is unknown; redirects, time and memory are limited.
@NullMarked
package terrane.frontend.write;

import org.jspecify.annotations.NullMarked;
