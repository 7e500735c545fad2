/// The values of tags in memory. Many long ones are *packed*: each of their labels is kept once
/// (decision 0124). No file or message has that form.
@org.jspecify.annotations.NullMarked
package terrane.core.tags;
