package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Placement;
import meridian.cluster.Site;

/**
 * The primary and replicas of each shard. The store's leader decides it; a newer version always replaces an older one.
 *
 * @param places the nodes' client addresses, by name
 */
record ShardMap(long version, NavigableMap<String, String> places, List<Shard> shards) {
    /**
     * @param owner the primary; empty for none
     * @param term increases with each primary
     * @param successor takes over once it is in sync; empty for none
     * @param replicas the assigned replicas
     */
    record Shard(String owner, long term, String successor, List<String> replicas) {
        static final Shard UNASSIGNED = new Shard("", 0, "", List.of());

        private Shard ownedBy(String node, long newTerm) {
            return new Shard(node, newTerm, "", without(replicas, node));
        }

        private Shard movingTo(String node) {
            return new Shard(owner, term, node, replicas);
        }

        private Shard copiedTo(List<String> nodes) {
            return new Shard(owner, term, successor, nodes);
        }

        Optional<String> ownerIfAny() {
            return Optional.of(owner).filter(name -> !name.isEmpty());
        }

        boolean isOn(String node) {
            return owner.equals(node) || replicas.contains(node);
        }
    }

    /**
     * A node's report.
     *
     * @param place its client address
     * @param holdings of all shards, in order
     */
    record Report(String place, List<Holding> holdings) {}

    /**
     * A node's state of a shard.
     *
     * @param whole whether it is complete for that term's primary
     * @param released whether it has handed the shard over to its in-sync successor
     * @param epoch of a persistent copy; otherwise 0
     * @param behind whether it cannot become the primary of a persistent shard, because another copy is newer
     */
    record Holding(boolean whole, long term, long number, boolean released, long epoch, boolean behind) {
        Holding(boolean whole, long term, long number, boolean released) {
            this(whole, term, number, released, 0, false);
        }

        private long generation() {
            return epoch > 0 ? epoch : term;
        }
    }

    static ShardMap empty(int shards) {
        return new ShardMap(
                0,
                new TreeMap<>(),
                Stream.generate(() -> Shard.UNASSIGNED).limit(shards).toList());
    }

    private static List<String> without(List<String> nodes, String node) {
        return nodes.stream().filter(each -> !each.equals(node)).toList();
    }

    /**
     * The next map; the same if nothing must change.
     *
     * @param alive the reports of live nodes
     * @param silent nodes that do not respond, but may still serve
     * @param replicas replicas per shard
     * @param next the new map's version
     */
    ShardMap next(Map<String, Report> alive, Set<String> silent, List<ClusterMember> members, int replicas, long next) {
        Plan plan = new Plan(alive, silent, members, replicas, next);
        plan.give();
        plan.copy();
        plan.balance();
        plan.trim();
        NavigableMap<String, String> known = new TreeMap<>(places);
        known.keySet()
                .retainAll(
                        Stream.concat(alive.keySet().stream(), silent.stream()).toList());
        alive.forEach((node, report) -> known.put(node, report.place()));
        return plan.after.equals(shards) && known.equals(places) ? this : new ShardMap(next, known, plan.after);
    }

    private final class Plan {
        private final Map<String, Report> alive;
        private final Set<String> silent;
        private final List<ClusterMember> members;
        private final int replicas;
        private final long term;
        private final List<Shard> after = new ArrayList<>(shards);

        Plan(Map<String, Report> alive, Set<String> silent, List<ClusterMember> members, int replicas, long term) {
            this.members = members;
            this.alive = alive;
            this.silent = silent;
            this.replicas = replicas;
            this.term = term;
        }

        private boolean mayServe(String node) {
            return alive.containsKey(node) || silent.contains(node);
        }

        private Optional<Holding> holding(String node, int shard) {
            return Optional.ofNullable(alive.get(node))
                    .map(report -> report.holdings().get(shard));
        }

        private boolean isWhole(String node, int shard) {
            return holding(node, shard)
                    .filter(has -> has.whole() && has.term() == after.get(shard).term())
                    .isPresent();
        }

        private long owned(String node) {
            return after.stream()
                    .filter(shard -> (shard.successor().isEmpty() ? shard.owner() : shard.successor()).equals(node))
                    .count();
        }

        private long held(String node) {
            return after.stream().filter(shard -> shard.isOn(node)).count();
        }

        /** Gives every shard a primary: the most up-to-date node. */
        void give() {
            for (int i = 0; i < after.size(); i++) {
                int shard = i;
                Shard now = after.get(i);
                if (!mayServe(now.owner())
                        || holding(now.owner(), i).filter(Holding::behind).isPresent()) {
                    Comparator<String> knowledge = Comparator.comparing(
                            node -> holding(node, shard).orElseThrow(),
                            Comparator.comparing(Holding::whole)
                                    .thenComparingLong(Holding::generation)
                                    .thenComparingLong(Holding::number));
                    alive.keySet().stream()
                            .filter(node -> stays(node)
                                    || holding(node, shard).orElseThrow().whole())
                            .sorted()
                            .max(knowledge.thenComparingLong(node -> -owned(node)))
                            .filter(best -> !best.equals(now.owner()))
                            // Better a moment later than empty.
                            .filter(best -> holding(best, shard).orElseThrow().whole()
                                    || now.replicas().stream().noneMatch(silent::contains))
                            .ifPresent(best -> after.set(shard, now.ownedBy(best, term)));
                } else if (!now.successor().isEmpty()) {
                    if (!alive.containsKey(now.successor())) {
                        after.set(i, now.movingTo(""));
                    } else if (holding(now.owner(), i).filter(Holding::released).isPresent()) {
                        after.set(i, now.ownedBy(now.successor(), term));
                    }
                }
            }
        }

        /** Adds replicas. A new one is added before an old one is removed. */
        void copy() {
            after.replaceAll(shard -> shard.copiedTo(
                    Stream.concat(shard.replicas().stream().filter(this::mayServe), wanted(shard).stream())
                            .distinct()
                            .toList()));
        }

        /** Drops surplus replicas once all are in sync, but not while a shard moves: one may be the next target. */
        void trim() {
            if (after.stream().anyMatch(shard -> !shard.successor().isEmpty())) {
                return;
            }
            for (int i = 0; i < after.size(); i++) {
                int index = i;
                Shard now = after.get(i);
                if (now.replicas().stream().allMatch(node -> isWhole(node, index))) {
                    after.set(
                            i,
                            now.copiedTo(now.replicas().stream()
                                    .filter(wanted(now)::contains)
                                    .toList()));
                }
            }
        }

        /** Where its replicas belong. A draining primary needs one more, which succeeds it. */
        private List<String> wanted(Shard shard) {
            List<Site> primary = shard.ownerIfAny().filter(this::stays).map(this::site).stream()
                    .toList();
            List<Site> candidates = Stream.concat(
                            shard.replicas().reversed().stream().filter(this::mayServe),
                            alive.keySet().stream()
                                    .sorted(Comparator.comparingLong(this::held)
                                            .thenComparing(Comparator.naturalOrder())))
                    .distinct()
                    .filter(node -> stays(node) && !node.equals(shard.owner()))
                    .map(this::site)
                    .toList();
            return Placement.spread(primary, candidates, Math.min(replicas, candidates.size()) + 1).stream()
                    .skip(primary.size())
                    .map(site -> site.node().name())
                    .toList();
        }

        private boolean stays(String node) {
            return member(node).filter(ClusterMember::draining).isEmpty();
        }

        private Site site(String node) {
            return member(node).map(ClusterMember::site).orElseGet(() -> Site.unknown(new NodeId(node)));
        }

        private Optional<ClusterMember> member(String node) {
            return members.stream()
                    .filter(member -> member.node().name().equals(node))
                    .findFirst();
        }

        /** Returns whether a draining node is still a primary. */
        private boolean evacuate() {
            for (int i = 0; i < after.size(); i++) {
                int index = i;
                Shard now = after.get(i);
                if (!stays(now.owner())) {
                    now.replicas().stream()
                            .filter(node -> stays(node) && isWhole(node, index))
                            .min(Comparator.comparingLong(this::owned))
                            .ifPresent(node -> after.set(index, now.movingTo(node)));
                }
            }
            return after.stream().anyMatch(shard -> !stays(shard.owner()));
        }

        /** Moves one shard at a time from the node with most primaries to the one with fewest. */
        void balance() {
            if (alive.isEmpty()
                    || after.stream()
                            .anyMatch(shard -> !shard.successor().isEmpty() || !alive.containsKey(shard.owner()))
                    || evacuate()) {
                return;
            }
            Comparator<String> load = Comparator.comparingLong(this::owned);
            String least = alive.keySet().stream()
                    .filter(this::stays)
                    .sorted()
                    .min(load)
                    .orElseThrow();
            String most = alive.keySet().stream().sorted().max(load).orElseThrow();
            if (owned(most) - owned(least) < 2) {
                return;
            }
            List<Integer> movable = IntStream.range(0, after.size())
                    .boxed()
                    .filter(shard -> after.get(shard).owner().equals(most))
                    .toList();
            Optional<Integer> ready = movable.stream()
                    .filter(shard -> after.get(shard).isOn(least) && isWhole(least, shard))
                    .findFirst();
            if (ready.isPresent()) {
                after.set(ready.get(), after.get(ready.get()).movingTo(least));
            } else if (movable.stream()
                    .noneMatch(shard -> after.get(shard).replicas().contains(least))) {
                Shard first = after.get(movable.getFirst());
                after.set(
                        movable.getFirst(),
                        first.copiedTo(Stream.concat(first.replicas().stream(), Stream.of(least))
                                .toList()));
            }
        }
    }

    /** The most shards on any one node, among which its memory limit is divided. */
    int mostOnOneNode() {
        return (int) places.keySet().stream()
                .mapToLong(node ->
                        shards.stream().filter(shard -> shard.isOn(node)).count())
                .max()
                .orElse(1);
    }
}
