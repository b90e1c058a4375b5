package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Publishes keyspace and keyevent notifications, as {@code notify-keyspace-events} selects them. */
record KeyspaceNotifications(Settings settings, PubSub pubSub) {
    void publish(Database database, byte[] key, Event event, String name) {
        String letters = settings.notifications();
        if (letters.isEmpty() || letters.indexOf(event.letter()) < 0 || database.isHidden()) {
            return;
        }
        if (letters.indexOf('K') >= 0) {
            byte[] prefix = ("__keyspace@" + database.number() + "__:").getBytes(StandardCharsets.US_ASCII);
            byte[] channel = Arrays.copyOf(prefix, prefix.length + key.length);
            System.arraycopy(key, 0, channel, prefix.length, key.length);
            pubSub.publish(PubSub.Kind.CHANNEL, channel, name.getBytes(StandardCharsets.US_ASCII));
        }
        if (letters.indexOf('E') >= 0) {
            String channel = "__keyevent@" + database.number() + "__:" + name;
            pubSub.publish(PubSub.Kind.CHANNEL, channel.getBytes(StandardCharsets.US_ASCII), key);
        }
    }
}
