package meridian.cache.engine;

/** The state of {@code CLIENT REPLY}. */
public enum ReplyMode {
    ON,
    OFF,
    /** Set by the current command. */
    SKIP_NEXT,
    SKIP;

    /** @throws CommandError if the argument is none of on, off and skip */
    public ReplyMode change(String argument) {
        return switch (argument) {
            case "on" -> ON;
            case "off" -> OFF;
            case "skip" -> this == OFF ? OFF : SKIP_NEXT;
            default -> throw CommandError.syntax();
        };
    }

    public ReplyMode afterCommand() {
        return switch (this) {
            case SKIP_NEXT -> SKIP;
            case SKIP -> ON;
            case ON, OFF -> this;
        };
    }
}
