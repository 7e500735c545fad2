/// What all sources of `terrane import` share: the connection and its retries, the state from which
/// an import continues, progress, and the comparison at the end.
///
/// A dry run saves no state and sends nothing that changes the cluster.
@NullMarked
package terrane.cli.importing.run;

import org.jspecify.annotations.NullMarked;
