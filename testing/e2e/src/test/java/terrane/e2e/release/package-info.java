/// Earlier releases in tests: the folders that they wrote, the replies that they gave, and their
/// programs.
@org.jspecify.annotations.NullMarked
package terrane.e2e.release;
