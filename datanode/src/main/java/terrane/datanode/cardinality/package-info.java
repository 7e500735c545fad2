/// Keeps the active series of the regions that this datanode leads, and tells frontends which new
/// ones the limits let in (decision 0075). Writes do not pass through here.
///
/// Invariant: a leader refuses nothing before it has read the series that its region has stored.
@org.jspecify.annotations.NullMarked
package terrane.datanode.cardinality;
