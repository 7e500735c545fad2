/// What planners make and executors take, whatever the language of the query.
@NullMarked
package terrane.query.plan;

import org.jspecify.annotations.NullMarked;
