/// The rows of `information_schema` that describe the cluster.
@org.jspecify.annotations.NullMarked
package terrane.frontend.read.system;
