/// The endpoints that take logs through pipelines, and that store and try pipelines.
@NullMarked
package terrane.frontend.protocol.logs;

import org.jspecify.annotations.NullMarked;
