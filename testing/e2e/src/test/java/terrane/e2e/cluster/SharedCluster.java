package terrane.e2e.cluster;

import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;

/// Gives all tests that do no lasting damage the same cluster, which starts once.
public final class SharedCluster implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    /// JUnit closes the cluster after all tests.
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        FaultCluster.stop(context);
        return context.getRoot()
                .getStore(Namespace.create(SharedCluster.class))
                .computeIfAbsent(TestCluster.class, _ -> start("shared"), TestCluster.class);
    }

    /// Runs the classes that share a cluster after all others, which would otherwise share their
    /// processors with it. `junit-platform.properties` names this class.
    public static final class UsersLast implements ClassOrderer {
        @Override
        public void orderClasses(ClassOrdererContext context) {
            context.getClassDescriptors()
                    .sort(
                            Comparator.comparing((ClassDescriptor test) ->
                                            uses(test, SharedCluster.class))
                                    .thenComparing(test -> uses(test, FaultCluster.class))
                                    .thenComparing(ClassDescriptor::getDisplayName));
        }

        private static boolean uses(ClassDescriptor test, Class<? extends Extension> cluster) {
            return test.findRepeatableAnnotations(ExtendWith.class).stream()
                    .anyMatch(with -> List.of(with.value()).contains(cluster));
        }
    }

    static TestCluster start(String name) {
        try {
            return TestCluster.start(name, new StorageChoice.LocalFolder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a cluster starts", e);
        }
    }
}
