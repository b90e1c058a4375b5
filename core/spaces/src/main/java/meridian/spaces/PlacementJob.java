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
import java.util.function.Predicate;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.raft.Member;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.SpaceHealth;
import meridian.spaces.placement.CatalogueChanges;
import meridian.spaces.placement.Placer;
import meridian.spaces.placement.Planner;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.store.Reply;
import meridian.store.shard.GroupReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the {@link Planner}'s decisions into the catalogue, and starts splits. */
final class PlacementJob {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementJob.class);
    private static final CompletableFuture<?> NOTHING = CompletableFuture.completedFuture(true);

    /** Finding a median reads all keys of a shard, so one without a median is left alone this long. */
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
        return context.then(NOTHING, _ -> step(placer, host.health()));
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
        Catalogue next =
                planner.plan(placer, health, everywhere, context.first().members());
        if (splitting.isDone()) {
            splitting = splitNext(health.with(next));
        }
        return next.equals(health.catalogue()) ? NOTHING : changes.replace(health.catalogue(), next);
    }

    private CompletableFuture<?> splitNext(SpaceHealth health) {
        attempted.values().removeIf(time -> context.ticker().since(time).compareTo(SPLIT_RETRY) > 0);
        Optional<CompletableFuture<Reply<Boolean>>> atBound = splitAtRestriction(health);
        if (atBound.isPresent()) {
            return atBound.get();
        }
        Predicate<Group> isPossible = group -> changes.splitObstacle(group, health)
                        .isEmpty()
                && !health.catalogue().spaceOf(group).residency(group.range()).restricts();
        Optional<Group> large = planner.oversized(health).stream()
                .filter(group -> !attempted.containsKey(group.number()))
                .filter(isPossible)
                .findFirst();
        if (large.isPresent()) {
            int number = large.get().number();
            return splitAt(
                            health.catalogue().spaceOf(large.get()).name(),
                            context.admin().median(number))
                    .thenAccept(reply -> {
                        LOG.info(
                                "Automatic split of shard {}: {}",
                                number,
                                reply instanceof Reply.Done<?> ? "started" : reply);
                        if (reply.equals(NO_MEDIAN)) {
                            attempted.put(number, context.ticker().nanos());
                        }
                    });
        }
        return CompletableFuture.allOf(planner.overloaded(health.catalogue()).stream()
                .filter(isPossible)
                .map(group -> splitByLoad(group, health))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Begins to separate restricted keys from the others in their shard, if there is such a shard. */
    private Optional<CompletableFuture<Reply<Boolean>>> splitAtRestriction(SpaceHealth health) {
        for (Space space : health.catalogue().spaces()) {
            for (Bytes key :
                    space.restrictions().stream().flatMap(Restriction::bounds).toList()) {
                if (health.catalogue().groupsOf(space).stream()
                        .anyMatch(group -> group.range().contains(key)
                                && !group.range().start().equals(key)
                                && changes.splitObstacle(group, health).isEmpty())) {
                    return Optional.of(changes.split(space.name(), key, false, health.received()));
                }
            }
        }
        return Optional.empty();
    }

    private CompletableFuture<?> splitByLoad(Group group, SpaceHealth health) {
        NodeId busiest = health.reports(group.number())
                .max(Comparator.comparingLong(GroupReport::requestsPerSecond))
                .map(GroupReport::node)
                .orElse(context.first().self());
        return splitAt(health.catalogue().spaceOf(group).name(), context.admin().requestMedian(group.number(), busiest))
                .thenAccept(reply -> {
                    if (reply instanceof Reply.Done<?>) {
                        LOG.info(
                                "Splitting shard {}, which gets {} requests per second",
                                group.number(),
                                health.requestsPerSecond(group.number()));
                    }
                });
    }

    /** @param key empty for the median of the largest shard */
    CompletableFuture<Reply<Boolean>> split(String name, Bytes key) {
        return context.census().take().thenCompose(received -> {
            SpaceHealth health = new SpaceHealth(context.first().catalogue(), received);
            return health.catalogue()
                    .space(name)
                    .filter(space -> key.isEmpty() && space.replication().sharded())
                    .map(space -> splitAt(
                            name, context.admin().median(largest(space, health).number())))
                    .orElseGet(() -> changes.split(name, key, true, received));
        });
    }

    private static Group largest(Space space, SpaceHealth health) {
        return Collections.max(
                health.serving(space),
                Comparator.comparingLong(group -> health.size(group.number()).orElse(0)));
    }

    private CompletableFuture<Reply<Boolean>> splitAt(String name, CompletableFuture<Reply<Optional<Bytes>>> search) {
        return search.thenCompose(reply -> reply instanceof Reply.Done<Optional<Bytes>> median
                ? median.value()
                        .map(key -> changes.split(
                                name, key, false, context.reports().received()))
                        .orElseGet(() -> CompletableFuture.completedFuture(NO_MEDIAN))
                : CompletableFuture.completedFuture(reply.failure()));
    }
}
