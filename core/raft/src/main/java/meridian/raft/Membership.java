package meridian.raft;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Memo;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.net.Transport;
import meridian.raft.Replicator.MemberChange;
import meridian.raft.patch.RatisPatches;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Membership changes and leadership transfer. Works on the leader only. */
final class Membership {
    private static final int NO_RESPONSE = 0;

    private final RaftServer.Division division;
    private final RaftConfig config;
    private final StateMachine machine;
    private final RetryLoop retries;
    private final ClusterBootstrap bootstrap;
    private final Transport transport;
    private final ClientId client = ClientId.randomId();
    private final Supplier<List<Member>> members;

    Membership(
            RaftServer.Division division,
            RaftConfig config,
            StateMachine machine,
            RetryLoop retries,
            ClusterBootstrap bootstrap,
            Transport transport) {

        this.division = division;
        this.config = config;
        this.machine = machine;
        this.retries = retries;
        this.bootstrap = bootstrap;
        this.members = new Memo<>(division::getRaftConf, Peers::members);
        this.transport = transport;
    }

    List<Member> members() {
        return members.get();
    }

    /** Whether the group committed these members, rather than this node only receiving them at bootstrap. */
    boolean isAgreed() {
        return division.getRaftConf().getLogEntryIndex() >= 0;
    }

    /** Whether there is a group and the member is not part of it, or will not be after the pending change. */
    boolean excludes(Member member) {
        RaftConfiguration configuration = division.getRaftConf();
        RaftPeerId peer = Peers.peerId(member);
        Collection<RaftPeer> voters = configuration.getCurrentPeers(RaftPeerRole.FOLLOWER);
        return !voters.isEmpty()
                && Stream.concat(voters.stream(), configuration.getCurrentPeers(RaftPeerRole.LISTENER).stream())
                        .noneMatch(known -> known.getId().equals(peer));
    }

    CompletableFuture<Outcome<List<Member>>> change(MemberChange change) {
        if (change.equals(new MemberChange.Demote(transport.self()))) {
            return refused("the leader cannot be demoted: transfer the leadership first");
        }
        return change instanceof MemberChange.Join(Member joining) ? join(joining) : set(change);
    }

    private CompletableFuture<Outcome<List<Member>>> join(Member joining) {
        Optional<Member> earlier = members().stream()
                .filter(member -> member.node().equals(joining.node()))
                .findFirst();
        if (earlier.isEmpty()) {
            return unstarted(joining)
                    .map(place ->
                            admit(joining, place.learner()).thenCompose(outcome -> leaveIfUnwanted(joining, outcome)))
                    .orElseGet(() -> refused("no member was added at " + joining.peer() + ": add it first"));
        }
        if (earlier.get().isSameAs(joining)) {
            return CompletableFuture.completedFuture(Outcome.applied(members()));
        }
        // Another node with the same name would displace a healthy member.
        return earlier.get().peer().equals(joining.peer())
                ? admit(joining, earlier.get().learner())
                : refused(joining.node() + " is a member at " + earlier.get().peer() + ": give this node another name,"
                        + " or remove that member first");
    }

    private Optional<UnstartedMember> unstarted(Member joining) {
        return machine.unstarted().stream()
                .filter(place -> place.peer().equals(joining.peer()))
                .findFirst();
    }

    /** An unreachable node would only stall the group, which waits for it to catch up. */
    private CompletableFuture<Outcome<List<Member>>> admit(Member joining, boolean learner) {
        transport.meet(joining.node(), joining.peer());
        return bootstrap
                .request(joining.node())
                .handle((known, failure) ->
                        failure == null && known.self().isSameAs(joining) ? known.featureLevel() : NO_RESPONSE)
                .thenCompose(level -> admit(joining, learner, level));
    }

    private CompletableFuture<Outcome<List<Member>>> admit(Member joining, boolean learner, int featureLevel) {
        if (featureLevel == NO_RESPONSE) {
            return refused(joining.node() + " does not answer at " + joining.peer());
        }
        return featureLevel < machine.featureLevel()
                ? refused("the cluster uses feature level " + machine.featureLevel() + ", and " + joining.node()
                        + " runs a version that knows " + featureLevel + ": upgrade it")
                : set(new MemberChange.Join(learner ? joining.asLearner() : joining.withVote()));
    }

    /** The member may have been removed while its node caught up. */
    private CompletableFuture<Outcome<List<Member>>> leaveIfUnwanted(Member joined, Outcome<List<Member>> outcome) {
        return outcome instanceof Outcome.Applied<List<Member>>
                        && unstarted(joined).isEmpty()
                ? set(new MemberChange.Remove(joined.node()))
                : CompletableFuture.completedFuture(outcome);
    }

    private static CompletableFuture<Outcome<List<Member>>> refused(String why) {
        return CompletableFuture.completedFuture(Outcome.notApplied(Refusal.INVALID, why));
    }

    private CompletableFuture<Outcome<List<Member>>> set(MemberChange change) {
        return whenFree(() -> trySet(change));
    }

    /** One change at a time: the next one waits briefly until the previous one completes. */
    private <T> CompletableFuture<Outcome<T>> whenFree(Supplier<CompletableFuture<Outcome<T>>> attempt) {
        return retries.on(attempt)
                .exceptionally(failure -> Outcome.notApplied(Refusal.OVERTAKEN, Failures.message(failure)));
    }

    private CompletableFuture<Outcome<List<Member>>> trySet(MemberChange change) {
        List<Member> current = members();
        List<Member> wanted;
        try {
            wanted = after(current, change);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Outcome.notApplied(Refusal.INVALID, Failures.message(e)));
        }
        if (wanted.equals(current)) {
            return CompletableFuture.completedFuture(Outcome.applied(current));
        }
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(peers(current, false))
                .setListenersInCurrentConf(peers(current, true))
                .setServersInNewConf(peers(wanted, false))
                .setListenersInNewConf(peers(wanted, true))
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build();
        SetConfigurationRequest request = new SetConfigurationRequest(
                client, division.getId(), division.getMemberId().getGroupId(), CallId.getAndIncrement(), arguments);
        return submit(() -> change instanceof MemberChange.Update
                        ? RatisPatches.setAddresses(division, request)
                        : RatisPatches.setConfiguration(division, request))
                .thenApply(outcome -> outcome.map(ignored -> members()));
    }

    private static List<RaftPeer> peers(List<Member> members, boolean learners) {
        return members.stream()
                .filter(member -> member.learner() == learners)
                .map(Peers::peer)
                .toList();
    }

    /** The members after the change; refuses invalid changes. */
    static List<Member> after(List<Member> members, MemberChange change) {
        List<Member> result = new ArrayList<>(members);
        switch (change) {
            case MemberChange.Join(Member member) -> join(result, member);
            case MemberChange.Remove(NodeId node) -> remove(result, node);
            case MemberChange.Promote(NodeId node) -> promote(result, node);
            case MemberChange.Demote(NodeId node) ->
                result.replaceAll(member -> member.node().equals(node) ? member.asLearner() : member);
            case MemberChange.Update(Member moved) ->
                result.replaceAll(member -> member.isSameAs(moved) ? member.at(moved) : member);
        }
        return result;
    }

    private static void join(List<Member> members, Member joined) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).node().equals(joined.node())) {
                members.set(i, joined);
                return;
            }
        }
        members.add(joined);
    }

    private static void remove(List<Member> members, NodeId node) {
        if (!members.removeIf(member -> member.node().equals(node))) {
            throw new IllegalArgumentException("there is no member " + node);
        }
        if (members.stream().allMatch(Member::learner)) {
            throw new IllegalArgumentException(node + " is the last member with a vote");
        }
    }

    private static void promote(List<Member> members, NodeId node) {
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            if (member.node().equals(node)) {
                if (!member.learner()) {
                    throw new IllegalArgumentException(node + " has a vote already");
                }
                members.set(i, member.withVote());
                return;
            }
        }
        throw new IllegalArgumentException("there is no member " + node);
    }

    CompletableFuture<Outcome<NodeId>> transferLeadership(NodeId target) {
        RaftPeerId peer = members().stream()
                .filter(member -> member.node().equals(target) && !member.learner())
                .map(Peers::peerId)
                .findFirst()
                .orElse(null);
        if (peer == null) {
            return CompletableFuture.completedFuture(
                    Outcome.notApplied(Refusal.INVALID, "there is no member " + target + " with a vote"));
        }
        return whenFree(() -> submit(() -> RatisPatches.transferLeadership(
                        division,
                        new TransferLeadershipRequest(
                                client,
                                division.getId(),
                                division.getMemberId().getGroupId(),
                                CallId.getAndIncrement(),
                                peer,
                                config.timeouts().leader().toMillis()))))
                .thenApply(outcome -> outcome.map(ignored -> target));
    }

    /** Fails if another change is in progress. */
    private CompletableFuture<Outcome<Boolean>> submit(Request request) {
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.completedFuture(
                    Outcome.notApplied(Refusal.LEADER_CHANGED, "this node is not the leader"));
        }
        CompletableFuture<RaftClientReply> sent;
        try {
            sent = request.send();
        } catch (IOException | RuntimeException e) {
            sent = CompletableFuture.failedFuture(e);
        }
        return sent.handle((reply, failure) -> {
            Throwable problem = failure == null ? reply.getException() : Failures.cause(failure);
            if (RatisPatches.isBusy(problem)) {
                throw new CompletionException(problem);
            } else if (failure != null) {
                return Outcome.unknown(Failures.message(failure));
            } else if (problem instanceof NotLeaderException) {
                // The change may be in the log already, and then the next leader completes it.
                return Outcome.unknown("the leader stepped down before the change was committed");
            }
            return reply.isSuccess()
                    ? Outcome.applied(true)
                    : Outcome.notApplied(Refusal.LEADER_CHANGED, String.valueOf(problem));
        });
    }

    private interface Request {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }
}
