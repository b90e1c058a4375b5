package meridian.log.feed;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The feeds that run in this process. */
public final class Feeds implements AutoCloseable {
    /** Followed by a topic's name; the value is the prefix of the keys whose changes it gets. */
    public static final String CHANGES = "meridian/kafka/changes/";

    private final FeedStore store;
    private final Map<String, Object> connection;
    private final Map<Source, Feed> running = new HashMap<>();

    /** @param changes the key prefix for each topic */
    public record Wanted(Map<String, String> changes, boolean outbox) {
        public static final Wanted NONE = new Wanted(Map.of(), false);
    }

    /** @param connection settings for a client that may do everything */
    public Feeds(FeedStore store, Map<String, Object> connection) {
        this.store = store;
        this.connection = connection;
    }

    /** Starts these feeds, and stops all others. */
    public synchronized void run(Wanted wanted) {
        Set<Source> sources = new HashSet<>();
        wanted.changes.forEach((topic, prefix) -> sources.add(new Source.Changes(topic, prefix)));
        if (wanted.outbox) {
            sources.add(new Source.Sent());
        }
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
