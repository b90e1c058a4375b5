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
 * What logging does until a node opens its log file, and in commands always: warnings to standard error. Public with a
 * public constructor because Logback makes it, by its name in {@code META-INF/services}.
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
        // Its clients tell of each connection that they try again; a command says itself what became of it.
        loggers.getLogger("org.apache.kafka").setLevel(Level.OFF);
        quieten(loggers);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Netty names connections after a network card. That there is none, as in many a container, is no trouble. */
    static void quieten(LoggerContext loggers) {
        loggers.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    }
}
