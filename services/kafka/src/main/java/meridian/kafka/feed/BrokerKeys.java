package meridian.kafka.feed;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.server.Refusal;
import meridian.store.Outbox;
import meridian.store.feed.FeedStore;
import meridian.store.feed.FeedStore.Page;
import meridian.store.feed.FeedStore.Query;

/** The keys that the broker's process may use: it reads those of change feeds, and reads and deletes those of outboxes. */
public record BrokerKeys(Supplier<List<Feeds.ChangeFeed>> changeFeeds, Function<String, FeedStore> spaces)
        implements FeedStore {
    @Override
    public Page read(Query query) throws InterruptedException, ExecutionException {
        Stream<KeyRange> ofFeeds = changeFeeds.get().stream()
                .filter(feed -> feed.space().equals(query.space()))
                .map(feed -> KeyRange.prefix(Bytes.utf8(feed.prefix())));
        Refusal.unless(
                Stream.concat(Stream.of(Outbox.ALL), ofFeeds)
                        .anyMatch(allowed -> allowed.intersect(query.range()).equals(query.range())),
                REFUSED,
                "No feed has these keys.");
        return spaces.apply(query.space()).read(query);
    }

    @Override
    public void delete(Deletion deletion) throws InterruptedException, ExecutionException {
        Refusal.unless(
                deletion.keys().stream().map(FeedStore.Change::key).allMatch(Outbox.ALL::contains),
                REFUSED,
                "These keys are not in the outbox.");
        spaces.apply(deletion.space()).delete(deletion);
    }
}
