/// Makes rows of logs, by pipelines of processors, and finds the tables and columns that those rows
/// need.
@NullMarked
package terrane.frontend.pipeline;

import org.jspecify.annotations.NullMarked;
