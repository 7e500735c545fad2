/// Has the leaders of regions compute the pieces of a statement (`docs/protocols/pushdown.md`).
@org.jspecify.annotations.NullMarked
package terrane.frontend.read.pushdown;
