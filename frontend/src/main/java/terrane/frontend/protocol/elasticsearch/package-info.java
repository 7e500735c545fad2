/// Elasticsearch's bulk API.
@NullMarked
package terrane.frontend.protocol.elasticsearch;

import org.jspecify.annotations.NullMarked;
