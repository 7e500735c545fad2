/// Plans a SELECT for each of its methods, among which `QueryPlanner` chooses.
@org.jspecify.annotations.NullMarked
package terrane.frontend.read.plan;
