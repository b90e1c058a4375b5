package meridian.spaces;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.raft.Member;
import meridian.store.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the {@link Planner}'s decisions into the catalogue, and starts splits. */
final class PlacementJob {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementJob.class);
    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(true);

    /** Finding a median reads the whole shard, so one without a median is left alone this long. */
    private static final Duration SPLIT_RETRY = Duration.ofMinutes(10);

    private static final Reply<Boolean> NO_MEDIAN = Reply.notApplied(
            Outcome.Refusal.INVALID, "the shard is empty, or nearly all of it is one key: name the key to split at");

    private final GroupHost host;
    private final GroupContext context;
    private final CatalogueChanges changes;
    private final Planner planner;
    private final Map<Integer, Long> attempted = new ConcurrentHashMap<>();
    private CompletableFuture<?> splitting = NOTHING;

    PlacementJob(GroupHost host, GroupContext context) {
        this.host = host;
        this.context = context;
        this.changes = context.changes();
        this.planner = new Planner(context.config(), context.ticker());
    }

    /** Called about once a second on the leader of the system group, after the previous step has finished. */
    CompletableFuture<?> step(Placer placer) {
        Catalogue catalogue = context.first().catalogue();
        var census = catalogue.assigned().stream().allMatch(catalogue::isSettled)
                ? CompletableFuture.completedFuture(host.health().received())
                : context.census().take();
        return context.then(census, received -> step(placer, new SpaceHealth(catalogue, received)));
    }

    private synchronized CompletableFuture<?> step(Placer placer, SpaceHealth health) {
        Map<Integer, Set<NodeId>> everywhere = new HashMap<>();
        health.catalogue()
                .spaces()
                .forEach(space -> host.group(space.number())
                        .map(control -> control.store().group())
                        .filter(group ->
                                group.leader().filter(placer.alive()::contains).isPresent())
                        .ifPresent(group -> everywhere.put(space.number(), Member.voters(group.members()))));
        Catalogue next = planner.plan(placer, health, everywhere);
        attempted.values().removeIf(time -> context.ticker().since(time).compareTo(SPLIT_RETRY) > 0);
        SpaceHealth planned = new SpaceHealth(next, health.received());
        planner.oversized(planned).stream()
                .filter(group -> splitting.isDone()
                        && !attempted.containsKey(group.number())
                        && changes.splitObstacle(group, planned).isEmpty())
                .findFirst()
                .ifPresent(group -> {
                    attempted.put(group.number(), context.ticker().nanos());
                    splitting = splitInHalf(next.spaceOf(group).name(), group).thenAccept(reply -> {
                        LOG.info(
                                "Automatic split of shard {}: {}",
                                group.number(),
                                reply instanceof Reply.Done<?> ? "started" : reply);
                        if (!reply.equals(NO_MEDIAN)) {
                            attempted.remove(group.number());
                        }
                    });
                });
        return next.equals(health.catalogue()) ? NOTHING : changes.replace(health.catalogue(), next);
    }

    /** @param key empty for the median of the largest shard */
    CompletableFuture<Reply<Boolean>> split(String name, Bytes key) {
        return context.census().take().thenCompose(received -> {
            SpaceHealth health = new SpaceHealth(context.first().catalogue(), received);
            return health.catalogue()
                    .space(name)
                    .filter(space -> key.isEmpty() && space.replication().sharded())
                    .map(space -> splitInHalf(
                            name,
                            Collections.max(
                                    health.serving(space),
                                    Comparator.comparingLong(
                                            group -> health.size(group.number()).orElse(0)))))
                    .orElseGet(() -> changes.split(name, key, received));
        });
    }

    private CompletableFuture<Reply<Boolean>> splitInHalf(String name, Group group) {
        return context.admin()
                .median(group.number())
                .thenCompose(reply -> reply instanceof Reply.Done<Optional<Bytes>> median
                        ? median.value()
                                .map(key -> split(name, key))
                                .orElseGet(() -> CompletableFuture.completedFuture(NO_MEDIAN))
                        : CompletableFuture.completedFuture(reply.failure()));
    }
}
