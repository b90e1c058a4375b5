package meridian.command;

/** Output format of a command. */
public enum OutputFormat {
    text,
    json
}
