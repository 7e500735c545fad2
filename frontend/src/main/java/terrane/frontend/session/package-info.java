/// What holds for one client, whatever its protocol: who it is, what it has set, which tables it
/// may read, and its running queries.
@NullMarked
package terrane.frontend.session;

import org.jspecify.annotations.NullMarked;
