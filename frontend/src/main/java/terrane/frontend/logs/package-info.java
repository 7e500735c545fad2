/// Takes logs: JSON and text through pipelines, Loki's push and Elasticsearch's bulk API. All of
/// them make [terrane.frontend.logs.LogRow]s, and [terrane.frontend.logs.LogWriter] creates the
/// tables and columns that those need.
@NullMarked
package terrane.frontend.logs;

import org.jspecify.annotations.NullMarked;
