/// Fields of text, such as the messages of logs: how scans skip, test and cache them. Texts in
/// pages are tested where they lie, and copied for results.
@org.jspecify.annotations.NullMarked
package terrane.engine.text;
