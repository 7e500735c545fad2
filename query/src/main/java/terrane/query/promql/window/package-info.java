/// Functions over the floats of a window. Long windows are computed from summaries of their parts,
/// so that each sample is read once and none is kept. Windows that overlap share their work.
@NullMarked
package terrane.query.promql.window;

import org.jspecify.annotations.NullMarked;
