/// `terrane upgrade`: raises the format level of a cluster, and converts what is too old to open.
@NullMarked
package terrane.cli.upgrade;

import org.jspecify.annotations.NullMarked;
