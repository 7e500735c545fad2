/// What operators ask for when regions split and merge in a simulated cluster.
@org.jspecify.annotations.NullMarked
package terrane.sim.repartition;
