/// The numbers that leaders have given to series, which a frontend sends in place of tags
/// (`docs/protocols/wal.md`, section 9), and how many series a parser remembers.
///
/// Invariant: anything here may be forgotten at any time. The series then goes with its tags.
@org.jspecify.annotations.NullMarked
package terrane.frontend.write.series;
