package meridian.chaos.load.autoscale;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import meridian.chaos.load.Finding;

/** Checks the processes that ran on the machine, and the calls that a webhook received. */
record AutoscaleChecker(Set<String> nodes, List<Census> censuses, List<Call> calls) {
    static final int MIN = 2;
    static final int MAX = 4;

    /** For a node that has returned to catch up, and for the processes of one that has died to be killed. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /**
     * @param reachable the nodes that serve linearizable reads
     * @param instances the node of each running instance
     * @param orphans the pids of those whose node has exited
     */
    record Census(Duration time, Set<String> reachable, List<String> instances, Set<Long> orphans) {}

    record Call(Duration time, String controller, long token, int replicas) {}

    List<Finding> check() {
        return List.of(
                Finding.of("the size stays within its limits on reachable nodes", this::limits),
                Finding.of("no process outlives its node", this::orphans),
                Finding.of("one controller acts at a time", this::controllers));
    }

    private Stream<Census> between(Duration begin, Duration end) {
        return censuses.stream().filter(each -> each.time.compareTo(begin) >= 0 && each.time.compareTo(end) <= 0);
    }

    /** A fault is noticed only after it has begun, so the grace applies on both sides. */
    private boolean wasReachable(String node, Duration begin, Duration end) {
        return between(begin.minus(GRACE), end.plus(GRACE.dividedBy(2)))
                .allMatch(each -> each.reachable.contains(node));
    }

    private void limits() {
        Set<Long> sizes = new HashSet<>();
        for (Census each : censuses) {
            List<String> reachable = nodes.stream()
                    .filter(node -> wasReachable(node, each.time, each.time))
                    .toList();
            long size = each.instances.stream().filter(reachable::contains).count();
            Finding.require(
                    size <= MAX && (size >= MIN || reachable.size() < nodes.size()), "%d instances in %s", size, each);
            sizes.add(size);
        }
        Finding.require(
                sizes.contains((long) MIN) && sizes.contains((long) MAX),
                "the size did not reach both limits: %s",
                sizes);
    }

    private void orphans() {
        Map<Long, Duration> since = new HashMap<>();
        censuses.forEach(each -> each.orphans.forEach(pid -> Finding.require(
                each.time.minus(since.computeIfAbsent(pid, _ -> each.time)).compareTo(GRACE) <= 0,
                "process %d still runs at %s",
                pid,
                each.time)));
    }

    /** A former controller may deliver the one request that it had under way, which its token shows to be stale. */
    private void controllers() {
        Finding.require(calls.size() > 1, "the webhook had only %d calls", calls.size());
        Set<String> stale = new HashSet<>();
        Call newest = calls.getFirst();
        for (Call each : calls.subList(1, calls.size())) {
            Finding.require(each.replicas >= MIN && each.replicas <= MAX, "it is outside the limits: %s", each);
            if (each.token <= newest.token) {
                Finding.require(
                        each.token < newest.token && stale.add(each.controller), "%s came after %s", each, newest);
            } else {
                Finding.require(
                        each.controller.equals(newest.controller)
                                || !wasReachable(
                                        newest.controller,
                                        newest.time.plus(GRACE).minusSeconds(1),
                                        each.time),
                        "%s came after %s, whose node was reachable",
                        each,
                        newest);
                stale.remove(each.controller);
                newest = each;
            }
        }
    }
}
