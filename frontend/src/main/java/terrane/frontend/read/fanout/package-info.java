/// Sends one query to many regions. A query holds no later region's stream while it waits to be let
/// into an earlier one, so queries cannot block each other for ever.
@org.jspecify.annotations.NullMarked
package terrane.frontend.read.fanout;
