package meridian.node;

/** A node's log level. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG
}
