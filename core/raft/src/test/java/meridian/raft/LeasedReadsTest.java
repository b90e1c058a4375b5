package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import meridian.raft.Cluster.Node;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Read leases with Ratis' elections. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("node")
class LeasedReadsTest {
    @AutoClose
    private final Cluster cluster;

    private final Node leader;
    private final Node successor;

    LeasedReadsTest(@TempDir Path folder) {
        cluster = new Cluster(folder, 3);
        // An isolated leader does not step down before its lease has expired.
        cluster.electsSlowly();
        cluster.startAll();
        cluster.write(cluster.leader(), "before");
        cluster.awaitSame();
        leader = cluster.leader();
        successor = cluster.follower();
        leader.replicator.setReadLeases(true);
    }

    @Test
    void a_voter_elects_no_successor_during_the_lease() throws IOException {
        cluster.thirdBeside(leader, successor).replicator.setReadLeases(true);
        replaceLeaseholder();
        assertThat(leader.replicator.readBarrier()).isNotCompleted();
    }

    @Test
    void a_voter_does_not_become_the_successor_during_the_lease() throws IOException {
        successor.replicator.setReadLeases(true);
        replaceLeaseholder();
        assertThat(leader.replicator.readBarrier()).isNotCompleted();
    }

    @Test
    void a_confirmation_without_a_promise_is_no_lease() {
        Cluster.get(leader.replicator.readBarrier());
        assertThat(readsAlone(leader)).isFalse();
    }

    @Test
    void the_lease_follows_a_leadership_transfer_and_returns() {
        successor.replicator.setReadLeases(true);
        awaitLease(leader);
        cluster.transfer(leader, successor);
        awaitLease(successor);
        cluster.transfer(successor, leader);
        awaitLease(leader);
    }

    private void awaitLease(Node node) {
        Cluster.await("a read needs no other node", () -> readsAlone(node));
    }

    private boolean readsAlone(Node node) {
        cluster.switchboard.hold(RaftServices.CONFIRM_TERM);
        CompletableFuture<Position> read = node.replicator.readBarrier();
        boolean alone = read.isDone();
        cluster.switchboard.heal();
        Cluster.get(read);
        return alone;
    }

    /** By a forced election, as fast failover calls one, of which the leader learns nothing. */
    private void replaceLeaseholder() throws IOException {
        awaitLease(leader);
        cluster.switchboard.isolate(leader.member.node());
        RaftServer.Division division = successor.replicator.division;
        division.getRaftServer()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(RaftRpcRequestProto.newBuilder()
                                .setRequestorId(Peers.peerId(leader.member).toByteString())
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                        division.getMemberId().getGroupId())))
                        .setLeaderLastEntry(
                                division.getRaftLog().getLastEntryTermIndex().toProto())
                        .build());
        cluster.write(successor, "after");
    }
}
