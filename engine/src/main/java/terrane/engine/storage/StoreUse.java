package terrane.engine.storage;

/// Whose objects a remote store holds.
enum StoreUse {
    /// Names follow [ObjectNames], and an operator must learn of denied requests.
    CLUSTER,
    /// The files of COPY. They have any names, and the user learns of a denial from the error.
    USER_FILES;

    String name(String name) {
        return this == CLUSTER ? ObjectNames.check(name) : name;
    }

    String prefix(String prefix) {
        return this == CLUSTER ? ObjectNames.checkPrefix(prefix) : prefix;
    }
}
