/// Decides which queries go on when memory is short (decisions 0117 and 0154), and what a cache may
/// borrow while it is not (0157).
///
/// Invariant: the oldest is the last to give way, so some query comes to its end.
@org.jspecify.annotations.NullMarked
package terrane.core.memory;
