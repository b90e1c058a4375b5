package meridian.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.Logger;

/**
 * Initial logging configuration, used by commands and by nodes until they open their log file: warnings to stderr.
 * Public with a public constructor because Logback loads it through {@code META-INF/services}.
 */
public final class LogStart extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(loggers);
        encoder.setPattern("%level: %msg%n");
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(loggers);
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
        // Kafka clients log every connection retry; commands report the outcome themselves.
        loggers.getLogger("org.apache.kafka").setLevel(Level.OFF);
        // In the broker's process, these two say why it halts.
        loggers.getLogger("org.apache.kafka.server.fault").setLevel(Level.ERROR);
        loggers.getLogger("org.apache.kafka.storage").setLevel(Level.ERROR);
        suppress(loggers);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Netty derives channel IDs from a MAC address. Many containers have none, which is harmless. */
    static void suppress(LoggerContext loggers) {
        loggers.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    }
}
