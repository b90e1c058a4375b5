package meridian.messaging.protocol;

/** A connection, with its totals of messages. */
public record ClientStatus(
        long id,
        String address,
        String name,
        String user,
        int subscriptions,
        long pendingBytes,
        long published,
        long delivered) {}
