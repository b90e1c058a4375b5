package meridian.deploy.state;

/** Says why a release was made. A {@link Release} stores only its text, for people. */
public enum Cause {
    APPLY("apply"),
    ROLLBACK("rollback"),
    RESTART("restart"),
    SECRETS("secrets"),
    REVOKED_TOKEN("revoked token"),
    FAILOVER("database failover"),
    RECOVERY("loss of its regions");

    private final String text;

    Cause(String text) {
        this.text = text;
    }

    /** Only a file brings new code. The other releases run code whose migrations have been applied. */
    boolean runsReleaseCommands() {
        return this == APPLY;
    }

    /** @param detail such as "to 3"; empty for none */
    public String describe(String detail) {
        return detail.isEmpty() ? text : text + " " + detail;
    }
}
