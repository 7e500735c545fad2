/// Fields of text, such as the messages of logs: how scans read, cache and test them. No text is
/// copied unless it becomes a part of a result or of the cache.
@org.jspecify.annotations.NullMarked
package terrane.engine.text;
