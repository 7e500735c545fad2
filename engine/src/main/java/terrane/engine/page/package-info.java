/// Decoded pages of numbers and times, and the cache in which queries share them. A page never
/// changes its values.
@org.jspecify.annotations.NullMarked
package terrane.engine.page;
