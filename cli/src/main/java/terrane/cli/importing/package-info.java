/// `terrane import`: chooses the source. `run` has what all sources share, and each other package
/// below has some sources.
@NullMarked
package terrane.cli.importing;

import org.jspecify.annotations.NullMarked;
