/// Runs queries, all through [QueryService]: decides which part runs where, asks the leaders of
/// regions, and merges their replies. If a region's leader is lost during a query, the whole query
/// runs again.
@NullMarked
package terrane.frontend.read;

import org.jspecify.annotations.NullMarked;
