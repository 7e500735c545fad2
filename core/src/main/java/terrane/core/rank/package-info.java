/// Finds exact percentiles of any number of values in little memory, by reading them several times
/// (decision 0110).
///
/// Invariant: each round counts all values that it reads. What earlier rounds have found only says
/// where to look closely, so rows that change in between cannot make a result wrong.
@org.jspecify.annotations.NullMarked
package terrane.core.rank;
