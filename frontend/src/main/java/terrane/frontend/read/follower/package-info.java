/// Sends the reads of a session to followers. A read that a follower cannot answer goes to the
/// leader as it is, so no executor of queries knows of followers.
@org.jspecify.annotations.NullMarked
package terrane.frontend.read.follower;
