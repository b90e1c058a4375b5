package meridian.chaos;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import meridian.base.NodeId;
import meridian.chaos.load.StoreClient;
import meridian.testkit.Await;

/** Changes the cluster's membership through one node, retrying until the change is visible. */
public final class Operator implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHANGE_MAX = Duration.ofSeconds(60);

    private final StoreClient client;

    public Operator(NodeProcess through) {
        this.client = new StoreClient(through.place().endpoint());
    }

    public void remove(NodeId node) {
        until(
                node + " is no member",
                () -> member(node)
                        .ifPresent(it -> within(ClusterGrpc.newBlockingStub(client.channel()))
                                .memberRemove(MemberRemoveRequest.newBuilder()
                                        .setID(it.getID())
                                        .build())),
                members -> members.stream().noneMatch(it -> it.getName().equals(node.name())));
    }

    /** Adds a learner, whether it is running yet or not. */
    public void add(NodeLayout place) {
        String url = "http://" + place.peer();
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(url)
                .setIsLearner(true)
                .build();
        Predicate<List<Member>> added =
                members -> members.stream().anyMatch(it -> it.getPeerURLs(0).endsWith("//" + place.peer()));
        until(
                url + " is added",
                () -> {
                    if (!added.test(members())) {
                        within(ClusterGrpc.newBlockingStub(client.channel())).memberAdd(request);
                    }
                },
                added);
    }

    public void awaitStarted(NodeId node) {
        until(
                node + " has joined",
                () -> {},
                members -> members.stream().anyMatch(it -> it.getName().equals(node.name())));
    }

    /** Returns when it has been a voter. A sixth voter may lose its vote again before anybody has seen it. */
    public void promote(NodeId node) {
        AtomicBoolean confirmed = new AtomicBoolean();
        until(
                node + " votes",
                () -> member(node)
                        .filter(it -> it.getIsLearner() && !confirmed.get())
                        .ifPresent(it -> confirmed.set(votes(
                                node,
                                within(ClusterGrpc.newBlockingStub(client.channel()))
                                        .memberPromote(MemberPromoteRequest.newBuilder()
                                                .setID(it.getID())
                                                .build())
                                        .getMembersList()))),
                members -> confirmed.get() || votes(node, members));
    }

    private static boolean votes(NodeId node, List<Member> members) {
        return members.stream().anyMatch(it -> it.getName().equals(node.name()) && !it.getIsLearner());
    }

    /** The contacted node must be the leader. Returns whether the change was confirmed. */
    public boolean moveLeader(NodeId to) {
        try {
            long id = member(to).map(Member::getID).orElse(0L);
            within(MaintenanceGrpc.newBlockingStub(client.channel()))
                    .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
            return true;
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    /** A failed change may have been applied, so the resulting membership decides. */
    private void until(String what, Runnable change, Predicate<List<Member>> done) {
        Await.until(what, CHANGE_MAX, () -> {
            try {
                change.run();
                return done.test(members());
            } catch (StatusRuntimeException _) {
                return false;
            }
        });
    }

    private Optional<Member> member(NodeId node) {
        return members().stream().filter(it -> it.getName().equals(node.name())).findFirst();
    }

    private List<Member> members() {
        return within(ClusterGrpc.newBlockingStub(client.channel()))
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList();
    }

    private static <S extends AbstractStub<S>> S within(S stub) {
        return stub.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        client.close();
    }
}
