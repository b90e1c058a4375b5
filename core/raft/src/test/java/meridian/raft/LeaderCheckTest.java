package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.base.Machine;
import meridian.raft.Cluster.Node;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class LeaderCheckTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @Test
    void a_paused_and_deposed_leader_serves_no_stale_read() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node old = cluster.leader();
            Node next = cluster.follower();
            cluster.write(old, "before");
            RaftServer.Division pausing = pausing(old.replicator.division, () -> {
                cluster.transfer(old, next);
                Cluster.await("the old leader knows", () -> term(old) == term(next));
                cluster.switchboard.cut(next.member.node(), old.member.node());
                cluster.write(next, "after");
            });
            long newest = Cluster.get(check(old, pausing).readIndex().exceptionally(failure -> Long.MAX_VALUE));
            assertThat(newest)
                    .isGreaterThanOrEqualTo(next.replicator.status().applied().index());
        }
    }

    @Test
    void a_voter_that_lost_its_data_does_not_confirm_a_deposed_leader() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node old = cluster.leader();
            Node next = cluster.follower();
            Node voter = cluster.thirdBeside(old, next);
            cluster.write(old, "before");
            cluster.awaitSame();
            RaftServer.Division pausing = pausing(old.replicator.division, () -> {
                cluster.transfer(old, next);
                cluster.switchboard.cut(next.member.node(), old.member.node());
                cluster.write(next, "after");
                cluster.stop(next);
                cluster.stop(voter);
                cluster.loseData(voter.member.node().name());
                cluster.start(voter.member.node().name());
            });
            assertThat(check(old, pausing).readIndex())
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("no quorum confirmed");
        }
    }

    @Test
    void a_read_does_not_wait_for_an_earlier_round() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.disableElectionTimeouts();
            cluster.startAll();
            Node leader = cluster.leader();
            cluster.switchboard.holdTheLineFor(RaftServices.CONFIRM_TERM);
            cluster.switchboard.lose(RaftServices.CONFIRM_TERM);
            CompletableFuture<Position> earlier = leader.replicator.readBarrier();
            Cluster.await("both voters are asked", () -> cluster.switchboard.callsHeld() == 2);
            cluster.switchboard.heal();
            Cluster.get(leader.replicator.readBarrier());
            Cluster.get(cluster.follower().replicator.readBarrier());
            assertThat(earlier).isNotDone();
        }
    }

    private LeaderCheck check(Node node, RaftServer.Division division) {
        return new LeaderCheck(
                division,
                node.transport,
                RaftConfig.of(folder, "test", node.member, List.of()),
                new ReadLease(Machine.ticker(), Machine.disk(), folder),
                Machine.ticker(),
                (_, _) -> {});
    }

    private static long term(Node node) {
        return node.replicator.status().term();
    }

    /** A real division, but the process pauses right after it reports being the leader. */
    private static RaftServer.Division pausing(RaftServer.Division division, Runnable meanwhile) {
        DivisionInfo info = division.getInfo();
        AtomicBoolean paused = new AtomicBoolean();
        DivisionInfo pausing = around(DivisionInfo.class, (_, method, arguments) -> {
            Object response = method.invoke(info, arguments);
            if (method.getName().equals("isLeaderReady") && !paused.getAndSet(true)) {
                meanwhile.run();
            }
            return response;
        });
        return around(
                RaftServer.Division.class,
                (_, method, arguments) ->
                        method.getName().equals("getInfo") ? pausing : method.invoke(division, arguments));
    }

    private static <T> T around(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
