package meridian.cache.persistence;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import meridian.base.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A candidate's attempt to become the primary: it fences the voters, and wins if it has every committed write. */
final class Election {
    private static final Logger LOG = LoggerFactory.getLogger(Election.class);

    /**
     * A candidate waits this many polls for the remaining voters, which may have uncommitted writes that
     * {@code everysec} has acknowledged.
     */
    private static final int GRACE_POLLS = 2;

    private final ShardCopy copy;
    private final ShardHost host;
    private final Quorum quorum;
    private final LongConsumer onEpoch;
    private final Map<String, Position> votes = new HashMap<>();
    private final Set<String> asking = new HashSet<>();
    private int polls;
    private String loggedReason = "";

    Election(ShardCopy copy, ShardHost host, Quorum quorum, LongConsumer onEpoch) {
        this.copy = copy;
        this.host = host;
        this.quorum = quorum;
        this.onEpoch = onEpoch;
    }

    Quorum quorum() {
        return quorum;
    }

    /** Returns whether it has won. */
    boolean poll(List<String> members) {
        votes.put(host.self(), copy.position());
        votes.keySet().retainAll(members);
        List<String> voters = members.stream().filter(quorum.voters()::contains).toList();
        // If all remaining voters have answered, there is no better copy to wait for.
        boolean enough = votes.keySet().containsAll(voters) || (polls++ >= GRACE_POLLS && hasQuorum());
        if (enough && !isBehind() && copy.corruption().isEmpty()) {
            return true;
        }
        logWait(voters);
        voters.stream().filter(node -> !node.equals(host.self())).forEach(this::ask);
        return false;
    }

    private void logWait(List<String> voters) {
        String reason = copy.corruption()
                .orElseGet(() -> isBehind()
                        ? "another copy is newer"
                        : "only " + votes.keySet() + " of the voters " + voters + " have answered");
        if (!reason.equals(loggedReason)) {
            loggedReason = reason;
            LOG.info("The election for {} in epoch {} waits: {}", copy.name(), quorum.epoch(), reason);
        }
    }

    /** A voter without data does not count: it may have lost writes that it had confirmed. */
    boolean hasQuorum() {
        return quorum.voters().stream()
                        .filter(node -> votes.getOrDefault(node, Position.NONE).isAfter(Position.NONE))
                        .count()
                >= quorum.votesNeeded();
    }

    boolean isBehind() {
        return votes.values().stream().anyMatch(other -> other.isAfter(copy.position()));
    }

    private void ask(String node) {
        if (asking.add(node)) {
            new Message(Message.Kind.FENCE, quorum.epoch(), 0, false, Bytes.EMPTY).send(host, node, response -> {
                asking.remove(node);
                if (response.accepted() && !response.corrupt()) {
                    votes.put(node, response.position());
                } else {
                    votes.remove(node);
                }
                onEpoch.accept(response.epoch());
            });
        }
    }
}
