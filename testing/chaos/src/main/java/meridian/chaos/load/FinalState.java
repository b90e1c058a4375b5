package meridian.chaos.load;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.chaos.base.Folders;

/**
 * The nodes' own histories and state after recovery.
 *
 * @param start the first revision
 * @param end the last one
 * @param histories each node's changes of all keys of the round
 * @param hashes each node's state hash
 */
public record FinalState(long start, long end, Map<NodeId, List<Change>> histories, Map<NodeId, Long> hashes) {
    private static final Duration HISTORY_MAX = Duration.ofSeconds(60);
    private static final Duration AHEAD_MAX = Duration.ofSeconds(5);

    /** The longest possible time without a write. */
    private static final Duration BEHIND_MAX = Duration.ofMinutes(10);

    public FinalState {
        histories = new LinkedHashMap<>(histories);
        hashes = new LinkedHashMap<>(hashes);
    }

    /** Fetches each node's history. */
    public static FinalState request(List<Endpoint> endpoints, Bytes prefix, long start, Map<NodeId, Long> hashes) {
        Map<NodeId, List<Change>> histories = new LinkedHashMap<>();
        long end = revision(endpoints.getFirst());
        for (Endpoint endpoint : endpoints) {
            histories.put(endpoint.node(), history(endpoint, prefix, start, end));
        }
        return new FinalState(start, end, histories, hashes);
    }

    /** Of all nodes, at one revision. */
    public static Map<NodeId, Long> hashes(List<Endpoint> endpoints) {
        Map<NodeId, Long> hashes = new LinkedHashMap<>();
        long revision = revision(endpoints.getFirst());
        for (Endpoint endpoint : endpoints) {
            try (StoreClient client = new StoreClient(endpoint)) {
                // After a linearizable read the node has applied that revision too.
                client.revision();
                hashes.put(endpoint.node(), client.hash(revision));
            }
        }
        return hashes;
    }

    private static long revision(Endpoint endpoint) {
        try (StoreClient client = new StoreClient(endpoint)) {
            return client.revision();
        }
    }

    private static List<Change> history(Endpoint endpoint, Bytes prefix, long start, long end) {
        try (NodeWatcher watcher = new NodeWatcher(endpoint, prefix, start)) {
            watcher.hearOut(end, HISTORY_MAX);
            return watcher.reported().stream()
                    .flatMap(batch -> batch.events().stream())
                    .filter(change -> change.revision() <= end)
                    .toList();
        }
    }

    /** The node whose history is used. Agreement of the others is a separate check. */
    public NodeId witness() {
        return histories.keySet().iterator().next();
    }

    /** The changes of all keys with this prefix. */
    List<Change> of(Bytes prefix) {
        return histories.getOrDefault(witness(), List.of()).stream()
                .filter(change -> change.key().startsWith(prefix))
                .toList();
    }

    /** Checks that all nodes have the same history and state. */
    public Finding agreement() {
        return Finding.of("nodes agree", () -> {
            List<Change> first = histories.getOrDefault(witness(), List.of());
            histories.forEach((node, reported) -> Finding.require(
                    reported.equals(first),
                    "%s and %s have different histories, from %s on",
                    witness(),
                    node,
                    firstDifference(first, reported)));
            Finding.require(Set.copyOf(hashes.values()).size() == 1, "the hashes differ: %s", hashes);
        });
    }

    /**
     * Checks that the newest revision is close to the current time. It is a timestamp, and one node whose clock is an
     * hour off must not drag the others along.
     */
    public Finding timeliness(Instant now) {
        return Finding.of("revisions follow the wall clock", () -> {
            Instant newest = Instant.ofEpochMilli(new Timestamp(end).unixMillis());
            Finding.require(
                    newest.isBefore(now.plus(AHEAD_MAX)) && newest.isAfter(now.minus(BEHIND_MAX)),
                    "the newest revision is of %s, and it is %s",
                    newest,
                    now);
        });
    }

    private static String firstDifference(List<Change> one, List<Change> other) {
        for (int i = 0; i < Math.max(one.size(), other.size()); i++) {
            Optional<Change> left = i < one.size() ? Optional.of(one.get(i)) : Optional.empty();
            Optional<Change> right = i < other.size() ? Optional.of(other.get(i)) : Optional.empty();
            if (!left.equals(right)) {
                return left.map(Change::toString).orElse("nothing") + " / "
                        + right.map(Change::toString).orElse("nothing");
            }
        }
        return "nowhere";
    }

    public void save(Path folder) {
        Folders.write(folder.resolve("hashes.txt"), hashes + "\n");
        histories.forEach(
                (node, changes) -> Folders.write(folder.resolve(node + "-history.txt"), Finding.lines(changes)));
    }
}
