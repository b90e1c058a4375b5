package meridian.net;

/** A message queued for a peer. */
sealed interface Outgoing {
    Message message();

    /** Waits for a connection if there is none. */
    record Request(Call call, Message message) implements Outgoing {}

    /** Sent on this connection or not at all: a reply or a ping is meaningless on any other. */
    record Bound(Connection connection, Message message) implements Outgoing {}
}
