/// The routes by which `terrane import` sends rows that it has read on the user's machine.
@NullMarked
package terrane.frontend.protocol.importing;

import org.jspecify.annotations.NullMarked;
