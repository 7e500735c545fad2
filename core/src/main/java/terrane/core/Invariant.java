package terrane.core;

/// Checks for bugs in our own code. They are always on, and no input can violate them.
public final class Invariant {
    private Invariant() {}

    /// Thrown for a bug in our own code. Callers do not catch it.
    public static final class Violated extends Error {
        private static final long serialVersionUID = 1L;

        Violated(String message) {
            super(message);
        }
    }

    /// @throws Violated if `holds` is false
    public static void check(boolean holds, String format, Object... args) {
        if (!holds) {
            throw new Violated(format.formatted(args));
        }
    }
}
