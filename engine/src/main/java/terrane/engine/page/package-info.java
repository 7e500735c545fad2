/// Decoded pages of numbers, times and texts, the cache in which queries share them, and how PromQL
/// reads samples from them. A page never changes its values.
@org.jspecify.annotations.NullMarked
package terrane.engine.page;
