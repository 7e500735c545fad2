/// The part of InfluxDB's query API that senders need before they write: `CREATE DATABASE` and
/// `SHOW DATABASES`.
@NullMarked
package terrane.frontend.protocol.influxql;

import org.jspecify.annotations.NullMarked;
