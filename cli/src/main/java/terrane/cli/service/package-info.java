/// `terrane service`: runs the roles of an unpacked package under systemd.
@NullMarked
package terrane.cli.service;

import org.jspecify.annotations.NullMarked;
