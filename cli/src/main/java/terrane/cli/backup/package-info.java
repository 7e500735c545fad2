/// `terrane backup`, `snapshot`, `storage` and the backup of a metasrv. `storage` reads shared
/// storage itself and needs no running cluster.
@NullMarked
package terrane.cli.backup;

import org.jspecify.annotations.NullMarked;
