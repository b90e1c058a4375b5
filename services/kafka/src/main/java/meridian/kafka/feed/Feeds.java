package meridian.kafka.feed;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.store.feed.FeedStore;

/** The feeds running in this process. */
public final class Feeds implements AutoCloseable {
    static final String GROUP_PREFIX = "meridian-";

    private final FeedStore store;
    private final Map<String, Object> connection;
    private final Map<Source, Feed> running = new HashMap<>();

    /** Sends each change of the keys with a prefix to a topic. */
    public record ChangeFeed(String topic, String space, String prefix) {}

    /** @param outboxes the spaces whose outboxes are sent */
    public record Wanted(List<ChangeFeed> changes, Set<String> outboxes) {
        public static final Wanted NONE = new Wanted(List.of(), Set.of());
    }

    /** @param connection settings for a superuser client */
    public Feeds(FeedStore store, Map<String, Object> connection) {
        this.store = store;
        this.connection = connection;
    }

    /** A feed commits a revision of the store as its group's offset, so the group has no lag. */
    public static boolean isFeedGroup(String group) {
        return group.matches(GROUP_PREFIX + "(outbox(/.+)?|changes-.+)");
    }

    /** Starts these feeds, and stops all others. */
    public synchronized void run(Wanted wanted) {
        Set<Source> sources = new HashSet<>();
        wanted.changes.forEach(each -> sources.add(new Source.Changes(each.topic, each.space, each.prefix)));
        wanted.outboxes.forEach(space -> sources.add(new Source.Sent(space)));
        running.forEach((source, feed) -> {
            if (!sources.contains(source)) {
                feed.close();
            }
        });
        running.keySet().retainAll(sources);
        sources.forEach(source -> running.computeIfAbsent(source, each -> Feed.start(each, store, connection)));
    }

    @Override
    public void close() {
        run(Wanted.NONE);
    }
}
