/// Terrane on a Kafka as people have it: three brokers with SASL, TLS, ACLs and a policy for
/// topics.
@org.jspecify.annotations.NullMarked
package terrane.e2e.kafka;
