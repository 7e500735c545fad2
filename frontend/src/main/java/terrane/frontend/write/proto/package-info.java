/// Reads messages of Protocol Buffers where they lie, without generated classes.
///
/// Invariant: malformed bytes cause an `IOException`, and nothing else.
@org.jspecify.annotations.NullMarked
package terrane.frontend.write.proto;
