package meridian.testkit.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Finds the exceptions that a server catches or a thread dies of: those that are logged as a warning or an error, and at
 * any level those that indicate a bug, such as a {@link NullPointerException}.
 */
final class LoggedFailures extends TurboFilter implements AutoCloseable {
    private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final AtomicReference<@Nullable AssertionError> first = new AtomicReference<>();
    private Predicate<String> isIgnored = _ -> false;
    private Thread.@Nullable UncaughtExceptionHandler previous;

    /** For libraries that use the JDK's logging. Their warnings are about invalid input too. */
    private final Handler jdkLog = new StreamHandler() {
        @Override
        public void publish(LogRecord entry) {
            if (entry.getThrown() != null && isBug(entry.getThrown())) {
                add(entry.getLoggerName() + " logged: " + entry.getMessage(), entry.getThrown());
            }
        }
    };

    /** @param ignored takes the name of a logger */
    void watch(Predicate<String> ignored) {
        isIgnored = ignored;
        java.util.logging.Logger.getLogger("").addHandler(jdkLog);
        loggers.addTurboFilter(this);
        previous = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> add(thread.getName() + " died", error));
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        Object last = arguments == null || arguments.length == 0 ? thrown : arguments[arguments.length - 1];
        if (last instanceof Throwable error
                && (level.isGreaterOrEqual(Level.WARN) || isBug(error))
                && !isIgnored.test(logger.getName())) {
            add(logger.getName() + " logged: " + format, error);
        }
        return FilterReply.NEUTRAL;
    }

    /** Libraries refuse invalid input with their own exceptions, and with {@link IllegalArgumentException}. */
    private static boolean isBug(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof Error
                        || (cause instanceof RuntimeException
                                && !(cause instanceof IllegalArgumentException)
                                && cause.getClass().getPackageName().matches("java\\.(lang|nio|time|util)")));
    }

    private void add(String message, Throwable error) {
        first.compareAndSet(null, new AssertionError(message, error));
    }

    void throwIfAny() {
        AssertionError failure = first.getAndSet(null);
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() {
        java.util.logging.Logger.getLogger("").removeHandler(jdkLog);
        loggers.getTurboFilterList().remove(this);
        Thread.setDefaultUncaughtExceptionHandler(previous);
    }
}
