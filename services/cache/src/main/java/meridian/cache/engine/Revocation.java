package meridian.cache.engine;

import java.util.Objects;

/** Closes the connections that a change of users, roles or tokens has invalidated. */
public final class Revocation {
    private Revocation() {}

    public static void apply(Cache cache) {
        for (Client client : cache.clients()) {
            boolean loginRevoked = !client.user().isEmpty() && cache.isUnauthenticated(client);
            if (loginRevoked || !maySubscribe(cache, client)) {
                client.close();
                client.outlet().close();
            }
        }
    }

    private static boolean maySubscribe(Cache cache, Client client) {
        for (PubSub.Kind kind : PubSub.Kind.values()) {
            for (PubSub.Topic topic : client.topics(kind)) {
                byte[][] args = Args.of(kind.letter() + "subscribe", topic.name());
                if (!cache.rules()
                        .allows(client, Objects.requireNonNull(cache.commands().find(args[0])), args)) {
                    return false;
                }
            }
        }
        return true;
    }
}
