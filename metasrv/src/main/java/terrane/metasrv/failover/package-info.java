/// Finds what is lost. [FailureDetector] suspects a datanode that misses heartbeats, [NodeHealth]
/// decides whether it is lost, and [RegionSupervisor] starts a failover for each region that it
/// led. [LostLogWatcher] does the same for topics.
@NullMarked
package terrane.metasrv.failover;

import org.jspecify.annotations.NullMarked;
