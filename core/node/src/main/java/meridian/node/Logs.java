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
import meridian.base.Machine;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.helpers.SubstituteLoggerFactory;

/** Where what a node logs goes. Set up by code: there is no second configuration file to know about. */
public final class Logs implements AutoCloseable {
    private static final String LINE = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0}: %msg%n%ex";

    private final LoggerContext context;

    private Logs(LoggerContext context) {
        this.context = context;
    }

    /** Another thread may be the first that logs; until it has found Logback, there is only a substitute. */
    private static LoggerContext context() {
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        while (factory instanceof SubstituteLoggerFactory) {
            Thread.onSpinWait();
            factory = LoggerFactory.getILoggerFactory();
        }
        return (LoggerContext) factory;
    }

    /**
     * Replaces whatever was set up before by the node's log file, which rolls over at a size.
     *
     * @param console whether to show the same on the screen
     */
    static Logs open(Path file, NodeConfig.Log config, boolean console) {
        Logs logs = new Logs(context());
        logs.context.reset();
        setLevel(config.level());
        // These tell every step they take; what matters to an operator they say as warnings.
        logs.context.getLogger("org.apache.ratis").setLevel(Level.WARN);
        logs.context.getLogger("io.netty").setLevel(Level.WARN);
        logs.context.getLogger("io.grpc").setLevel(Level.WARN);
        logs.context.getLogger("org.apache.kafka").setLevel(Level.WARN);
        logs.context.getLogger("org.apache.kafka.clients.NetworkClient").setLevel(Level.ERROR);
        logs.context.getLogger("kafka").setLevel(Level.WARN);
        logs.context.getLogger("state.change.logger").setLevel(Level.WARN);
        LogStart.quieten(logs.context);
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

    /** Shows what is logged on the screen only, for processes without a folder of their own. */
    public static Logs onScreen() {
        Logs logs = new Logs(context());
        logs.context.reset();
        logs.root().setLevel(Level.INFO);
        logs.context.getLogger("io.netty").setLevel(Level.WARN);
        LogStart.quieten(logs.context);
        logs.keepLibrariesShort();
        logs.root().addAppender(logs.consoleAppender());
        return logs;
    }

    /** Also those that would write to standard error by what the JDK has for logs, where nothing has a bound. */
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

    /** Writes out what is left. */
    @Override
    public void close() {
        context.stop();
    }
}
