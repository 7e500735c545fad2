/// Makes rows of logs, by pipelines of processors.
@NullMarked
package terrane.frontend.pipeline;

import org.jspecify.annotations.NullMarked;
