/// Window functions over the rows of partitions, for the pieces of a statement.
@org.jspecify.annotations.NullMarked
package terrane.engine.window;
