/// Reads what release d82b49eb stored, and converts it: `docs/formats/format-1.md`.
///
/// The classes whose names begin with `Old` read format 1. They never change, and share with the
/// current codecs only the encodings of numbers, ids and addresses. Only `terrane.cli.upgrade`
/// imports this package.
@org.jspecify.annotations.NullMarked
package terrane.cli.upgrade.format1;
