/// Shared storage: objects with a name, which are created once and never changed, on S3, on Azure
/// or in a folder that all nodes see; and the local cache of the data files that are in use.
///
/// An object exists whole or not at all. If two nodes create the same name, one of them is refused.
/// If the store does not say whether it created an object, the outcome is unknown, not failed.
@org.jspecify.annotations.NullMarked
package terrane.engine.storage;
