/// Decides which queries go on when memory is short (decision 0117).
///
/// Invariant: the oldest is the last to give way, so some query comes to its end.
@org.jspecify.annotations.NullMarked
package terrane.core.memory;
