package terrane.sim.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.TreeSet;

/// Loads all classes of the product again, with every mutation woven in and none active.
final class MutatedClasses extends ClassLoader {
    private static final String OURS = "terrane.";

    private final List<Mutation> mutations;

    MutatedClasses(List<Mutation> mutations) {
        super(MutatedClasses.class.getClassLoader());
        this.mutations = List.copyOf(mutations);
    }

    /// Loads every class that a mutation changes.
    ///
    /// @throws IllegalStateException if a class is missing or is not as its patches expect
    void loadAll() {
        var problems = new TreeSet<String>();
        for (var mutation : mutations) {
            for (var patch : mutation.cuts()) {
                try {
                    loadClass(patch.type());
                } catch (ClassNotFoundException e) {
                    problems.add(mutation.name() + ": no class " + patch);
                } catch (IllegalStateException e) {
                    problems.add(String.valueOf(e.getMessage()));
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalStateException(String.join("\n", problems));
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            var known = findLoadedClass(name);
            return known == null ? define(name) : known;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (var in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = woven(name, in.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] woven(String name, byte[] bytes) {
        byte[] woven = bytes;
        for (int number = 0; number < mutations.size(); number++) {
            for (var patch : mutations.get(number).cuts()) {
                if (patch.type().equals(name)) {
                    woven = new BytecodeWeaver(number, patch).apply(woven);
                }
            }
        }
        return woven;
    }
}
