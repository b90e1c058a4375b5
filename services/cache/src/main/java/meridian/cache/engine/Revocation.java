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
        for (Topics.Kind kind : Topics.Kind.values()) {
            for (Topics.Topic topic : client.topics(kind)) {
                byte[][] words = Words.of(kind.letter() + "subscribe", topic.name());
                if (!cache.rules()
                        .allows(client, Objects.requireNonNull(cache.commands().find(words[0])), words)) {
                    return false;
                }
            }
        }
        return true;
    }
}
