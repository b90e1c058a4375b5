package meridian.messaging.route;

/** This node's totals. Only the messaging thread writes them; others may read values that are slightly old. */
public final class Stats {
    private final long[] totals = new long[Total.values().length];

    public enum Total {
        RECEIVED("Messages from this node's publishers"),
        RECEIVED_BYTES("Bytes of the messages from this node's publishers"),
        DELIVERED("Messages to this node's subscribers"),
        CROSS_REGION("Messages that this node has sent to another region"),
        SLOW_CONSUMERS("Clients that were disconnected because they read too slowly"),
        DROPPED("Messages that may be lost because another node or a topic was unavailable"),
        REJECTED_DATAGRAMS("Datagrams that were malformed or not permitted");

        public final String help;

        Total(String help) {
            this.help = help;
        }
    }

    @SuppressWarnings("EnumOrdinal") // An EnumMap would box a value for each message.
    public void add(Total total, long amount) {
        totals[total.ordinal()] += amount;
    }

    @SuppressWarnings("EnumOrdinal")
    public long get(Total total) {
        return totals[total.ordinal()];
    }
}
