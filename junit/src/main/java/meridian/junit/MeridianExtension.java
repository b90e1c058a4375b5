package meridian.junit;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link MeridianTest}. The system properties are set only while a class with that annotation runs. */
final class MeridianExtension
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterAllCallback,
                ParameterResolver {
    private static final Set<Class<?>> RUNNING = new HashSet<>();
    private static final Properties REPLACED = new Properties();
    private static @Nullable List<String> options;

    private static MeridianTest annotation(ExtensionContext context) {
        return context.getTestClass()
                .flatMap(type -> AnnotationSupport.findAnnotation(type, MeridianTest.class))
                .orElseGet(() -> annotation(context.getParent().orElseThrow()));
    }

    private static synchronized MeridianNode node(ExtensionContext context) {
        String[] wanted = annotation(context).options();
        if (options != null && !options.equals(List.of(wanted))) {
            throw new ExtensionConfigurationException(
                    "All classes with @MeridianTest share one node, which runs with the options " + options
                            + ". Give each class the same ones, or use MeridianNode.start.");
        }
        options = List.of(wanted);
        return MeridianNode.start(wanted);
    }

    private static synchronized void enter(ExtensionContext context) {
        Map<String, String> properties = node(context).systemProperties();
        if (RUNNING.isEmpty()) {
            REPLACED.clear();
            properties.forEach((name, value) ->
                    Optional.ofNullable(System.setProperty(name, value)).ifPresent(old -> REPLACED.put(name, old)));
        }
        RUNNING.add(context.getRequiredTestClass());
    }

    private static synchronized void leave(ExtensionContext context) {
        if (RUNNING.remove(context.getRequiredTestClass()) && RUNNING.isEmpty()) {
            node(context).systemProperties().keySet().forEach(System::clearProperty);
            System.getProperties().putAll(REPLACED);
        }
    }

    /** With one instance for all tests of a class, Spring creates its context before {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (annotation(context).reset()) {
            node(context).reset();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == MeridianNode.class;
    }

    @Override
    public MeridianNode resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return node(context);
    }
}
