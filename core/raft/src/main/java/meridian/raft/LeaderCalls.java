package meridian.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.ByteReader;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.base.Urgency;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.net.TransportException;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Finds the leader and talks to it. */
final class LeaderCalls {
    private final Transport transport;
    private final RaftServer.Division division;
    private final RaftConfig config;

    /** Without an answer yet. */
    private final Set<Asked> open = ConcurrentHashMap.newKeySet();

    LeaderCalls(Transport transport, RaftServer.Division division, RaftConfig config) {
        this.transport = transport;
        this.division = division;
        this.config = config;
    }

    /** What another node was asked because it led. */
    private record Asked(NodeId leader, CompletableFuture<byte[]> answer) {}

    boolean isHere() {
        return division.getInfo().isLeader();
    }

    Optional<NodeId> leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? Optional.empty() : Optional.of(Peers.node(leader));
    }

    /**
     * Asks the leader, here or elsewhere, what any leader can answer. Fails with {@link Replicator.Unavailable} when none
     * is known, or another one before it has answered.
     */
    <T> CompletableFuture<T> ask(
            Service service, byte[] question, Function<byte[], T> decode, Supplier<CompletableFuture<T>> here) {
        return atLeader(leader -> call(leader, service, question).thenApply(decode), here);
    }

    /** Has the leader, here or elsewhere, do what may end with its leadership, and waits for what it says to that. */
    <T> CompletableFuture<T> instruct(
            Service service,
            byte[] request,
            Duration timeout,
            Function<byte[], T> decode,
            Supplier<CompletableFuture<T>> here) {
        return atLeader(
                leader -> transport.call(leader, service, request, timeout).thenApply(decode), here);
    }

    private <T> CompletableFuture<T> atLeader(
            Function<NodeId, CompletableFuture<T>> elsewhere, Supplier<CompletableFuture<T>> here) {
        return isHere()
                ? here.get()
                : leader().filter(node -> !node.equals(transport.self()))
                        .map(elsewhere)
                        .orElseGet(
                                () -> CompletableFuture.failedFuture(new Replicator.Unavailable("no leader is known")));
    }

    private CompletableFuture<byte[]> call(NodeId leader, Service service, byte[] request) {
        Asked asked = new Asked(leader, transport.call(leader, service, request, timeout()));
        open.add(asked);
        asked.answer().whenComplete((_, _) -> open.remove(asked));
        giveUpOnFormerLeaders();
        return asked.answer();
    }

    /** A node that leads no more may be dead. Whoever waits for its answer is told, to ask the one that leads now. */
    void giveUpOnFormerLeaders() {
        leader().ifPresent(now -> open.stream()
                .filter(asked -> !asked.leader().equals(now))
                .forEach(asked -> asked.answer()
                        .completeExceptionally(
                                new Replicator.Unavailable(now + " leads, and no longer " + asked.leader()))));
    }

    /** Sends a batch to the leader and settles every command in it. */
    CompletableFuture<?> forward(List<PendingCommand> batch, Urgency urgency) {
        Optional<NodeId> leader = leader().filter(node -> !node.equals(transport.self()));
        List<PendingCommand> ours = refuseForeign(batch);
        if (leader.isEmpty()) {
            settle(ours, Collections.nCopies(ours.size(), Outcome.notApplied(Refusal.NO_LEADER, "no leader is known")));
            return CompletableFuture.completedFuture(null);
        } else if (ours.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<Command> commands = new ArrayList<>(ours.size());
        ours.forEach(waiting -> commands.add(waiting.command()));
        return call(leader.get(), service(urgency), Codec.batch(commands))
                .thenApply(reply -> outcomes(reply, ours.size()))
                .exceptionally(failure -> Collections.nCopies(ours.size(), outcome(failure)))
                .thenAccept(outcomes -> settle(ours, outcomes));
    }

    private static Service service(Urgency urgency) {
        return switch (urgency) {
            case AT_ONCE -> RaftServices.SUBMIT;
            case WITH_OTHERS -> RaftServices.SUBMIT_WITH_OTHERS;
        };
    }

    /** What another node sent here because it took us for the leader goes back, lest it be passed round in circles. */
    private static List<PendingCommand> refuseForeign(List<PendingCommand> batch) {
        List<PendingCommand> ours = new ArrayList<>(batch.size());
        for (PendingCommand waiting : batch) {
            if (waiting.fromHere()) {
                ours.add(waiting);
            } else {
                waiting.outcome().complete(Outcome.notApplied(Refusal.LEADER_CHANGED, "this node does not lead"));
            }
        }
        return ours;
    }

    private static List<Outcome<Replicator.Applied>> outcomes(byte[] reply, int commands) {
        List<Outcome<Replicator.Applied>> outcomes = Codec.outcomes(reply);
        if (outcomes.size() != commands) {
            throw new ByteReader.Malformed(outcomes.size() + " outcomes of " + commands + " commands");
        }
        return outcomes;
    }

    private static void settle(List<PendingCommand> batch, List<Outcome<Replicator.Applied>> outcomes) {
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).outcome().complete(outcomes.get(i));
        }
    }

    static <T> Outcome<T> outcome(Throwable failure) {
        String message = Failures.message(failure);
        return Failures.cause(failure) instanceof TransportException lost
                        && lost.delivery() == TransportException.Delivery.NONE
                ? Outcome.notApplied(Refusal.NO_LEADER, message)
                : Outcome.unknown(message);
    }

    /** By then the others would have elected another leader. */
    private Duration timeout() {
        return config.timeouts().electionMax();
    }
}
