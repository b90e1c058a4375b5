package meridian.command;

/** The headings under which {@code meridian --help} lists the commands, in order. */
public enum HelpTopic {
    CLUSTER("Cluster"),
    DATA("Data"),
    MESSAGING("Messaging"),
    COORDINATION("Coordination"),
    TRAFFIC("Traffic"),
    SECURITY("Security"),
    MAINTENANCE("Maintenance"),
    SETUP("Setup");

    private final String heading;

    HelpTopic(String heading) {
        this.heading = heading;
    }

    public String heading() {
        return heading;
    }
}
