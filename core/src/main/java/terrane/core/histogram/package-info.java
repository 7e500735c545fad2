/// The value of a native histogram: its buckets, its arithmetic and its stored form.
///
/// Invariants: values are immutable, and nobody changes the arrays that they hold; a bucket without
/// observations is not kept.
@org.jspecify.annotations.NullMarked
package terrane.core.histogram;
