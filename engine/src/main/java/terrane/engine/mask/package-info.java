/// Masks: a bit for each row that meets a condition, in words of 64, or else a 1 or 0. Each loop
/// over values is a method of its own, so that it stays compiled when the JVM discards the code of
/// its callers.
@org.jspecify.annotations.NullMarked
package terrane.engine.mask;
