/// Turns the selector of a fragment into conditions that the index of a region can search by.
@org.jspecify.annotations.NullMarked
package terrane.query.promql.select;
