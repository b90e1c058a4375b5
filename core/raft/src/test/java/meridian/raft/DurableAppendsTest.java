package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import meridian.base.Bytes;
import meridian.base.Outcome;
import meridian.raft.Cluster.Node;
import meridian.raft.patch.DurableAppends;
import meridian.server.Tasks;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class DurableAppendsTest {
    /** The entry point of Ratis' log writer thread. */
    private static final String LOG_WRITER = "SegmentedRaftLogWorker.runWorker";

    private static final int RESENDS = 4;

    @TempDir
    Path folder;

    private final CountDownLatch diskWorks = new CountDownLatch(1);

    @AfterEach
    void release() {
        CodeInjectionForTesting.remove(LOG_WRITER);
        diskWorks.countDown();
    }

    /** From its next start on this node's log takes entries but writes none. */
    private void holdTheDiskOf(Node node) {
        CodeInjectionForTesting.put(LOG_WRITER, (local, remote, arguments) -> {
            if (local.equals(Peers.peerId(node.member))) {
                awaitDisk();
            }
            return true;
        });
    }

    private void awaitDisk() {
        try {
            diskWorks.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void a_write_counts_only_once_it_is_on_a_majority_of_the_disks_however_often_it_is_sent() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.resendsSoon();
            cluster.startAll();
            Node leader = cluster.leader();
            cluster.write(leader, "before");
            cluster.awaitSame();
            Node slow = cluster.follower();
            holdTheDiskOf(slow);
            cluster.stop(slow);
            Node restarted = cluster.start(slow.member.node().name());
            Cluster.await(
                    "it follows", () -> restarted.replicator.status().leader().isPresent());
            cluster.stop(cluster.thirdBeside(leader, restarted));
            int sent = cluster.switchboard.sent(RaftServices.APPEND, slow.member.node());
            CompletableFuture<Outcome<Replicator.Applied>> write =
                    leader.replicator.submit(Command.sessionless(Bytes.utf8("sent again and again")));
            Cluster.await(
                    "it is sent again, or taken for written",
                    () -> write.isDone()
                            || cluster.switchboard.sent(RaftServices.APPEND, slow.member.node()) > sent + RESENDS);
            assertThat(write).isNotDone();
            diskWorks.countDown();
            assertThat(Cluster.get(write)).isInstanceOf(Outcome.Applied.class);
        }
    }

    @Test
    void replacing_entries_count_only_once_they_are_on_disk() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.resendsSoon();
            cluster.startAll();
            Node old = cluster.leader();
            cluster.write(old, "before");
            cluster.awaitSame();
            cluster.switchboard.isolate(old.member.node());
            lengthenLog(old);
            cluster.stop(old);
            Node next = cluster.leader();
            cluster.stop(cluster.follower());
            cluster.stop(next);
            cluster.switchboard.heal();
            holdTheDiskOf(old);
            int sent = cluster.switchboard.sent(RaftServices.APPEND, old.member.node());
            Node leads = cluster.start(next.member.node().name());
            cluster.start(old.member.node().name());
            Cluster.await(
                    "its first entry is sent again, or taken for written",
                    () -> leads.ledger.role() == Role.LEADER
                            || cluster.switchboard.sent(RaftServices.APPEND, old.member.node()) >= sent + RESENDS);
            assertThat(leads.ledger.role()).isNotEqualTo(Role.LEADER);
            diskWorks.countDown();
            cluster.write(cluster.leader(), "after");
            cluster.awaitSame();
        }
    }

    @Test
    void entries_that_reach_the_disk_in_a_later_term_are_not_acknowledged() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.electsSlowly();
            cluster.startAll();
            Node leader = cluster.leader();
            cluster.write(leader, "before");
            cluster.awaitSame();
            Node follower = cluster.follower();
            holdTheDiskOf(follower);
            cluster.stop(follower);
            Node slow = cluster.start(follower.member.node().name());
            List<CompletableFuture<byte[]>> replies = new CopyOnWriteArrayList<>();
            cluster.switchboard.intercept(slow.member.node(), RaftServices.APPEND, handler -> (from, request) -> {
                CompletableFuture<byte[]> reply = handler.handle(from, request);
                replies.add(reply);
                return reply;
            });
            cluster.write(leader, "waits for the disk");
            Cluster.await("the entry arrives", () -> !replies.isEmpty());
            long term = leader.replicator.status().term();

            cluster.transfer(leader, cluster.thirdBeside(leader, slow));
            Cluster.await(
                    "it knows the later term", () -> slow.replicator.status().term() > term);
            diskWorks.countDown();

            assertThatThrownBy(() -> Cluster.get(replies.getFirst()))
                    .hasMessageContaining("term " + term + " has ended");
        }
    }

    @Test
    void an_append_to_a_candidate_does_not_block_the_thread_that_delivers_it() {
        try (Cluster cluster = Cluster.started(folder, 2)) {
            Node leader = cluster.leader();
            Node candidate = cluster.follower();
            RaftServer.Division division = candidate.replicator.division;
            RaftGroupId group = division.getMemberId().getGroupId();
            cluster.switchboard.isolate(candidate.member.node());
            Cluster.await("its election timeout", () -> division.getInfo().isCandidate());
            AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(Peers.peerId(leader.member).toByteString())
                            .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                    .setLeaderTerm(division.getInfo().getCurrentTerm())
                    .build();
            DurableAppends appends = new DurableAppends(division.getRaftServer(), group);

            CompletableFuture<AppendEntriesReplyProto> reply;
            // Ratis cannot end the election without this monitor.
            synchronized (division) {
                reply = Cluster.get(Tasks.supply(() -> appends.take(heartbeat)));
            }

            assertThat(Cluster.get(reply).getTerm()).isEqualTo(heartbeat.getLeaderTerm());
        }
    }

    /** Adds entries to the node's log, where they stay without a majority. So many commands don't wait for an outcome. */
    private static void lengthenLog(Node node) {
        RaftLog log = node.replicator.division.getRaftLog();
        long flushed = log.getFlushIndex();
        for (int i = 0; i < 1_000; i++) {
            node.replicator.submit(Command.sessionless(Bytes.utf8("only here " + i)));
        }
        Cluster.await("some entries are on the disk", () -> log.getFlushIndex() > flushed + 3);
    }

    @Test
    void a_node_whose_log_waited_for_the_disk_continues_after_a_snapshot() {
        try (Cluster cluster = new Cluster(folder, 3, RatisReplicatorTest.limits(64, 1))) {
            cluster.resendsSoon();
            cluster.startAll();
            cluster.write(cluster.leader(), "before");
            cluster.awaitSame();
            Node slow = cluster.follower();
            holdTheDiskOf(slow);
            cluster.stop(slow);
            Node restarted = cluster.start(slow.member.node().name());
            int sent = cluster.switchboard.sent(RaftServices.APPEND, slow.member.node());
            cluster.write(cluster.leader(), "taken, but not written");
            Cluster.await(
                    "the slow one has it",
                    () -> cluster.switchboard.sent(RaftServices.APPEND, slow.member.node()) > sent + 1);
            cluster.switchboard.isolate(slow.member.node());
            for (int i = 0; i < 20; i++) {
                cluster.write(cluster.leader(), "line " + i + " " + "x".repeat(100));
            }
            cutLog(cluster, restarted);
            int reported = cluster.switchboard.sent(RaftServices.NOTIFY_SNAPSHOT, slow.member.node());
            cluster.switchboard.heal();
            Cluster.await(
                    "it is told again to take a snapshot, or took it",
                    () -> restarted.ledger.installs() > 0
                            || cluster.switchboard.sent(RaftServices.NOTIFY_SNAPSHOT, slow.member.node())
                                    > reported + RESENDS);
            assertThat(restarted.ledger.installs()).isZero();
            diskWorks.countDown();
            Cluster.await("it takes a snapshot", () -> restarted.ledger.installs() > 0);
            cluster.stop(cluster.thirdBeside(cluster.leader(), restarted));
            cluster.write(cluster.leader(), "with the slow one");
            cluster.awaitSame();
        }
    }

    private static void cutLog(Cluster cluster, Node slow) {
        Node old = cluster.leader();
        Node next = cluster.thirdBeside(old, slow);
        cluster.transfer(old, next);
        cluster.write(next, "by the new leader");
        cluster.write(next, "and once more");
    }
}
