/// The [Transport] that carries messages between processes, and its implementation over TCP.
/// `docs/formats/rpc.md` describes the bytes.
@org.jspecify.annotations.NullMarked
package terrane.wire;
