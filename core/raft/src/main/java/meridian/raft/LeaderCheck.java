package meridian.raft;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.net.Transport;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * The leader's half of a linearizable read (ReadIndex): gets the commit index and confirms leadership.
 *
 * <p>It asks the voters to confirm that they know no later term. If a majority does, none of them had voted for a later
 * leader at that moment, which is after the read arrived; so no later leader had acknowledged anything before (Ongaro,
 * "Consensus: bridging theory and practice", 6.4). Ratis' own read index is not used: it reuses an earlier round's
 * acknowledgement while the commit index has not moved, so a leader that was paused meanwhile serves stale data.
 *
 * <p>The same round can request a {@link ReadLease}. While the leader holds one, reads wait for no round.
 */
final class LeaderCheck {
    private static final byte REFUSED = 0;
    private static final byte CONFIRMED = 1;

    /** The voter confirms the term, and also makes the promise for a lease. */
    private static final byte PROMISED = 2;

    private final ReadLease lease;
    private final RaftServer.Division division;
    private final Transport transport;
    private final RaftConfig config;
    private final SharedRound<Long> rounds;

    LeaderCheck(
            RaftServer.Division division,
            Transport transport,
            RaftConfig config,
            ReadLease lease,
            Ticker ticker,
            Timer timer) {
        this.rounds = new SharedRound<>(ticker, timer, this::round);
        this.lease = lease;
        this.division = division;
        this.transport = transport;
        this.config = config;
    }

    void start() {
        transport.serve(
                RaftServices.CONFIRM_TERM,
                (from, request) -> CompletableFuture.completedFuture(new byte[] {respond(new ByteReader(request))}));
    }

    /** Tells the leader whether its term is still the latest that this voter knows. */
    private byte respond(ByteReader request) {
        long term = request.varint();
        boolean wantsLease = request.bool();
        if (!request.text().equals(division.getId().toString())) {
            // It is for another incarnation of this node, which may have voted in a later term.
            return REFUSED;
        }
        if (wantsLease && lease.promise(term, division.getInfo()::getCurrentTerm)) {
            return PROMISED;
        }
        return division.getInfo().getCurrentTerm() <= term ? CONFIRMED : REFUSED;
    }

    /** Returns the index that must be applied before a read that arrives now may be served. */
    CompletableFuture<Long> readIndex() {
        if (!lease.isHeld(
                        division.getInfo().getCurrentTerm(),
                        division.getRaftConf().getLogEntryIndex())
                || !division.getInfo().isLeader()) {
            return rounds.join();
        }
        if (lease.isRenewalDue()) {
            rounds.join();
        }
        return CompletableFuture.completedFuture(division.getRaftLog().getLastCommittedIndex());
    }

    private CompletableFuture<Long> round() {
        // Read the term before the role: afterwards it could be a later leader's, which all would confirm.
        long term = division.getInfo().getCurrentTerm();
        if (!division.getInfo().isLeader() || !division.getInfo().isLeaderReady()) {
            return CompletableFuture.failedFuture(
                    new Replicator.Unavailable(transport.self() + " does not lead, or only just began to"));
        }
        long index = division.getRaftLog().getLastCommittedIndex();
        return confirm(term, division.getRaftConf()).thenApply(ignored -> index);
    }

    private CompletableFuture<Void> confirm(long term, RaftConfiguration configuration) {
        Round round = new Round(configuration);

        if (round.agreed(division.getId())) {
            return round.confirmed;
        }
        Optional<Round> promises =
                lease.request(term, configuration.getLogEntryIndex()).map(request -> promises(request, configuration));

        for (RaftPeerId voter : round.voters()) {
            NodeId node = Peers.node(voter);
            if (!voter.equals(division.getId())) {
                byte[] question = new ByteWriter(64)
                        .varint(term)
                        .bool(promises.isPresent())
                        .text(voter.toString())
                        .toArray();
                transport
                        .call(node, RaftServices.CONFIRM_TERM, question, config.requestTimeout())
                        .whenComplete((response, failure) -> {
                            byte answer = failure == null && response.length == 1 ? response[0] : REFUSED;
                            if (answer == PROMISED) {
                                promises.ifPresent(it -> it.agreed(voter));
                            }
                            if (answer != REFUSED) {
                                round.agreed(voter);
                            } else {
                                round.refused();
                            }
                        });
            }
        }
        return round.confirmed;
    }

    private Round promises(ReadLease.Request request, RaftConfiguration configuration) {
        Round promises = new Round(configuration);
        promises.confirmed.thenRun(() -> lease.granted(request));
        promises.agreed(division.getId());
        return promises;
    }

    /** The confirmations so far. A membership change needs majorities of both the old and the new voters. */
    private static final class Round {
        final CompletableFuture<Void> confirmed = new CompletableFuture<>();
        private final List<Set<RaftPeerId>> electorates = new ArrayList<>();
        private final Set<RaftPeerId> agreed = new HashSet<>();
        private final AtomicInteger open;

        Round(RaftConfiguration configuration) {
            electorates.add(ids(configuration.getCurrentPeers()));
            if (!configuration.getPreviousPeers().isEmpty()) {
                electorates.add(ids(configuration.getPreviousPeers()));
            }
            open = new AtomicInteger(voters().size());
        }

        private static Set<RaftPeerId> ids(Collection<RaftPeer> peers) {
            Set<RaftPeerId> ids = new HashSet<>();
            peers.forEach(peer -> ids.add(peer.getId()));
            return ids;
        }

        Set<RaftPeerId> voters() {
            Set<RaftPeerId> all = new HashSet<>();
            electorates.forEach(all::addAll);
            return all;
        }

        boolean agreed(RaftPeerId voter) {
            boolean enough;
            synchronized (agreed) {
                agreed.add(voter);
                enough = electorates.stream().allMatch(this::hasMajority);
            }
            if (enough) {
                confirmed.complete(null);
            }
            settled();
            return enough;
        }

        private boolean hasMajority(Set<RaftPeerId> electorate) {
            long count = electorate.stream().filter(agreed::contains).count();
            return count * 2 > electorate.size();
        }

        void refused() {
            settled();
        }

        private void settled() {
            if (open.decrementAndGet() == 0 && !confirmed.isDone()) {
                confirmed.completeExceptionally(new Replicator.Unavailable("no quorum confirmed the leadership"));
            }
        }
    }
}
