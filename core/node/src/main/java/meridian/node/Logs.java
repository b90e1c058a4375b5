package meridian.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Machine;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.helpers.SubstituteLoggerFactory;

/** A node's logging setup. Configured in code, so that there is no second configuration file. */
public final class Logs implements AutoCloseable {
    private static final String LINE = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0}: %msg%n%ex";

    private final LoggerContext context;

    private Logs(LoggerContext context) {
        this.context = context;
    }

    /** Another thread may be initializing logging; until it has bound Logback, there is only a substitute. */
    private static LoggerContext context() {
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        while (factory instanceof SubstituteLoggerFactory) {
            Thread.onSpinWait();
            factory = LoggerFactory.getILoggerFactory();
        }
        return (LoggerContext) factory;
    }

    /**
     * Replaces the previous setup with the node's log file, rotated by size.
     *
     * @param console whether to also log to the terminal
     */
    static Logs open(Path file, NodeConfig.Log config, boolean console) {
        Logs logs = new Logs(context());
        logs.context.reset();
        setLevel(config.level());
        // These log every step; anything relevant to an operator is a warning.
        List.of("org.apache.ratis", "io.netty", "io.grpc", "org.apache.kafka", "kafka", "state.change.logger")
                .forEach(name -> logs.context.getLogger(name).setLevel(Level.WARN));
        logs.context.getLogger("org.apache.kafka.clients.NetworkClient").setLevel(Level.ERROR);
        LogStart.suppress(logs.context);
        logs.keepLibrariesShort();
        logs.root().addAppender(logs.fileAppender(file, config));
        if (console) {
            logs.root().addAppender(logs.consoleAppender());
        }
        return logs;
    }

    static void setLevel(LogLevel level) {
        new Logs(context()).root().setLevel(Level.valueOf(level.name()));
    }

    /** Logs only to the terminal, for processes without a data folder. */
    public static Logs onScreen() {
        Logs logs = new Logs(context());
        logs.context.reset();
        logs.root().setLevel(Level.INFO);
        logs.context.getLogger("io.netty").setLevel(Level.WARN);
        LogStart.suppress(logs.context);
        logs.keepLibrariesShort();
        logs.root().addAppender(logs.consoleAppender());
        return logs;
    }

    /** Includes libraries that use JDK logging, which would write to stderr without limit. */
    private void keepLibrariesShort() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        context.addTurboFilter(new LibraryLog(Machine.ticker()));
    }

    private ConsoleAppender<ILoggingEvent> consoleAppender() {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        start(appender);
        return appender;
    }

    private RollingFileAppender<ILoggingEvent> fileAppender(Path file, NodeConfig.Log config) {
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setFile(file.toString());
        FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
        window.setContext(context);
        window.setParent(appender);
        window.setFileNamePattern(file + ".%i");
        window.setMinIndex(1);
        window.setMaxIndex(config.filesKept());
        window.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(new FileSize(config.fileMax()));
        size.start();
        appender.setRollingPolicy(window);
        appender.setTriggeringPolicy(size);
        start(appender);
        return appender;
    }

    private void start(OutputStreamAppender<ILoggingEvent> appender) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(LINE);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
    }

    private Logger root() {
        return context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }

    /** Flushes pending output. */
    @Override
    public void close() {
        context.stop();
    }
}
