/// The routes of imports: for rows that `terrane import` has read on the user's machine, and for
/// whole files.
@org.jspecify.annotations.NullMarked
package terrane.frontend.protocol.importing;
