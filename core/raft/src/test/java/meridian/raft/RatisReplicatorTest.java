package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.raft.Cluster.Node;
import meridian.raft.log.DamagedLog;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("node")
class RatisReplicatorTest {
    @TempDir
    Path folder;

    @Test
    void a_single_node_applies_what_it_is_given() {
        try (Cluster cluster = Cluster.started(folder, 1)) {
            cluster.write(cluster.leader(), "one");
            assertThat(cluster.leader().ledger.lines()).containsExactly("one");
        }
    }

    @Test
    void every_node_takes_writes_and_all_end_up_the_same() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            cluster.leader();
            List<CompletableFuture<Outcome<Replicator.Applied>>> writes = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                Node node = cluster.node("n" + (1 + i % 3));
                writes.add(node.replicator.submit(Command.sessionless(Bytes.utf8("line " + i))));
            }
            assertThat(writes).allMatch(write -> Cluster.get(write) instanceof Outcome.Applied<?>);
            cluster.awaitSame();
            assertThat(cluster.leader().ledger.lines()).hasSize(300);
        }
    }

    @Test
    void a_lone_low_urgency_command_is_written_from_any_node() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            for (String name : List.of("n1", "n2", "n3")) {
                Node node = cluster.node(name);
                cluster.write(node, name + " knows who leads");
                Command patient = Command.sessionless(Bytes.utf8(name + " waits"));
                assertThat(Cluster.get(node.replicator.submit(patient, Urgency.WITH_OTHERS)))
                        .isInstanceOf(Outcome.Applied.class);
            }
            assertThat(cluster.leader().ledger.lines()).contains("n1 waits", "n2 waits", "n3 waits");
        }
    }

    @Test
    void a_read_barrier_on_any_node_sees_all_acknowledged_writes() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            for (int i = 0; i < 30; i++) {
                cluster.write(cluster.leader(), "line " + i);
                Node reader = cluster.node("n" + (1 + i % 3));
                Cluster.get(reader.replicator.readBarrier());
                assertThat(reader.ledger.lines()).hasSize(i + 1);
            }
        }
    }

    @Test
    void a_value_read_on_one_node_is_not_hidden_by_a_leader_that_is_slow_to_apply() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node leader = cluster.leader();
            Node follower = cluster.follower();
            cluster.write(leader, "first");
            CompletableFuture<Position> read;
            synchronized (leader.ledger) {
                leader.replicator.submit(Command.sessionless(Bytes.utf8("second")));
                Cluster.await(
                        "a follower shows it", () -> follower.ledger.lines().contains("second"));
                read = leader.replicator.readBarrier();
                assertThat(read).failsWithin(Duration.ofMillis(500));
            }
            assertThat(Cluster.get(read).index())
                    .isGreaterThanOrEqualTo(
                            follower.replicator.status().applied().index());
        }
    }

    @Test
    void a_partitioned_leader_serves_no_reads_and_the_others_continue() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node old = cluster.leader();
            cluster.write(old, "before");
            Cluster.get(old.replicator.readBarrier());
            cluster.switchboard.isolate(old.member.node());
            CompletableFuture<Position> read = old.replicator.readBarrier();
            assertThat(read.handle((position, failure) -> failure))
                    .succeedsWithin(Duration.ofSeconds(20))
                    .isNotNull();
            cluster.switchboard.heal();
            cluster.write(cluster.leader(), "after");
            cluster.awaitSame();
        }
    }

    @Test
    void no_request_keeps_waiting_for_a_former_leader() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node old = cluster.leader();
            Node other = cluster.follower();
            cluster.write(other, "before");
            // An empty node's vote does not count alongside those of nodes with data.
            cluster.awaitSame();
            cluster.switchboard.holdTheLineFor(RaftServices.SUBMIT, RaftServices.READ_INDEX);
            cluster.switchboard.cut(other.member.node(), old.member.node());
            CompletableFuture<Position> read = other.replicator.readBarrier();
            CompletableFuture<Outcome<Replicator.Applied>> write =
                    other.replicator.submit(Command.sessionless(Bytes.utf8("lost")));
            Cluster.await("both have been sent", () -> cluster.switchboard.callsHeld() >= 2);
            cluster.switchboard.isolate(old.member.node());
            Cluster.get(read);
            assertThat(Cluster.get(write))
                    .isInstanceOfSatisfying(
                            Outcome.Unknown.class,
                            unknown -> assertThat(unknown.message()).contains("no longer " + old.member.node()));
        }
    }

    @Test
    void acknowledged_writes_survive_a_restart_of_all_nodes() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            for (int i = 0; i < 20; i++) {
                cluster.write(cluster.leader(), "line " + i);
            }
            cluster.nodes.values().stream().toList().forEach(cluster::stop);
            cluster.startAll();
            cluster.awaitSame();
            assertThat(cluster.leader().ledger.lines()).hasSize(20);
        }
    }

    @Test
    void a_log_that_changed_while_the_node_was_stopped_is_refused() throws IOException {
        try (Cluster cluster = Cluster.started(folder, 1)) {
            for (int i = 0; i < 10; i++) {
                cluster.write(cluster.leader(), "line " + i);
            }
            cluster.stop(cluster.leader());
            Path segment = segment(cluster.folder("n1"));
            byte[] bytes = Files.readAllBytes(segment);
            for (int offset = 0; offset < bytes.length; offset += 97) {
                byte[] changed = bytes.clone();
                changed[offset] ^= 1;
                Files.write(segment, changed);
                assertThatThrownBy(() -> cluster.start("n1"))
                        .isInstanceOf(DamagedLog.class)
                        .hasMessageContaining(segment.getFileName() + " is damaged");
            }
            Files.write(segment, bytes);
            cluster.start("n1");
            cluster.awaitSame();
            assertThat(cluster.leader().ledger.lines()).hasSize(10);
        }
    }

    @Test
    void a_start_that_fails_on_a_full_disk_or_an_interrupt_is_not_taken_for_damage() {
        Member self = new Member(new NodeId("n1"), 1, new Address("127.0.0.1", 1), "", "", false);
        RaftConfig config = RaftConfig.of(folder, "test", self, List.of());

        assertThat(RaftStart.explain(config, new IOException(new IOException("No space left on device"))))
                .isNotInstanceOf(DamagedLog.class);
        assertThat(RaftStart.explain(config, new InterruptedIOException())).isNotInstanceOf(DamagedLog.class);
        assertThat(RaftStart.explain(config, new IOException("Found a gap between logs")))
                .isInstanceOf(DamagedLog.class);
    }

    @Test
    void a_node_that_stops_while_ratis_closes_the_log_by_itself_starts_again() {
        try (Cluster cluster = Cluster.started(folder, 1)) {
            Node node = cluster.leader();
            cluster.write(node, "first");
            node.ledger.failToApply();
            node.replicator.submit(Command.sessionless(Bytes.utf8("second")));
            DivisionInfo part = node.replicator.division.getInfo();
            Cluster.await("Ratis begins to close", () -> !part.isAlive());
            cluster.stop(node);
            Cluster.await("Ratis has closed", () -> part.getLifeCycleState() == LifeCycle.State.CLOSED);

            cluster.start("n1");
            cluster.awaitSame();
            assertThat(cluster.leader().ledger.lines()).containsExactly("first", "second");
        }
    }

    @Test
    void a_node_that_cannot_store_its_members_fails() throws IOException {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node leader = cluster.leader();
            cluster.write(leader, "first");
            cluster.awaitSame();
            Node follower = cluster.follower();
            Path members =
                    segment(cluster.folder(follower.member.node().name())).resolveSibling("raft-meta.conf");
            Files.delete(members);
            Files.createDirectories(members.resolve("obstacle"));

            // A new leader's first entry has the members.
            cluster.transfer(leader, cluster.thirdBeside(leader, follower));

            String stopped = follower.member.node() + " no longer takes part in the cluster";
            Cluster.await("it fails", () -> cluster.failures.contains(stopped));
        }
    }

    @Test
    void a_node_that_cannot_store_the_members_of_a_snapshot_fails() throws IOException {
        try (Cluster cluster = new Cluster(folder, 3, limits(64, 1))) {
            cluster.startAll();
            cluster.write(cluster.leader(), "first");
            cluster.awaitSame();
            Node behind = cluster.follower();
            Node next = cluster.thirdBeside(cluster.leader(), behind);
            String name = behind.member.node().name();
            cluster.stop(behind);
            Files.createDirectories(segment(cluster.folder(name)).resolveSibling("raft-meta.conf.tmp/obstacle"));
            cluster.transfer(cluster.leader(), next);
            for (int i = 0; i < 50; i++) {
                cluster.write(cluster.leader(), "line " + i + " " + "x".repeat(100));
            }
            cutLog(cluster);

            cluster.start(name);

            Cluster.await("it fails", () -> cluster.failures.contains("the log could not be written"));
        }
    }

    private static Path segment(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("log_"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void leadership_is_transferred_to_the_target() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node follower = cluster.follower();
            NodeId target = follower.member.node();
            assertThat(Cluster.get(follower.replicator.transferLeadership(target)))
                    .isEqualTo(Outcome.applied(target));
            Cluster.await("the target leads", () -> follower.replicator.status().role() == Role.LEADER);
            cluster.write(follower, "led");
        }
    }

    @Test
    void a_query_reaches_the_leader_from_every_node() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            cluster.leader();
            cluster.nodes
                    .values()
                    .forEach(node -> node.replicator.respond(question -> CompletableFuture.completedFuture(
                            Bytes.utf8(question.toUtf8() + " " + node.member.node()))));
            for (Node node : cluster.nodes.values()) {
                assertThat(Cluster.get(node.replicator.callLeader(Bytes.utf8("who leads?")))
                                .toUtf8())
                        .isEqualTo("who leads? " + cluster.leader().member.node());
            }
        }
    }

    @Test
    void a_node_that_lost_its_data_comes_back_as_a_new_incarnation() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            for (int i = 0; i < 10; i++) {
                cluster.write(cluster.leader(), "line " + i);
            }
            Node lost = cluster.follower();
            String name = lost.member.node().name();
            cluster.stop(lost);
            cluster.loseData(name);
            Node returned = cluster.start(name);
            Cluster.await(
                    "it is a member again",
                    () -> cluster.leader().replicator.status().members().contains(returned.member));
            cluster.write(returned, "back");
            cluster.awaitSame();
        }
    }

    @Test
    void an_empty_node_takes_a_snapshot_when_the_log_no_longer_reaches_back() {
        RaftConfig.Limits limits = limits(64, 1);
        try (Cluster cluster = new Cluster(folder, 3, limits)) {
            cluster.startAll();
            for (int i = 0; i < 50; i++) {
                cluster.write(cluster.leader(), "line " + i + " " + "x".repeat(100));
            }
            Node lost = cluster.follower();
            cluster.stop(lost);
            cluster.loseData(lost.member.node().name());
            cutLog(cluster);
            Node empty = cluster.start(lost.member.node().name());
            cluster.awaitSame();
            assertThat(empty.ledger.installs()).isPositive();
            cluster.write(cluster.node(lost.member.node().name()), "back");
            cluster.awaitSame();
        }
    }

    @Test
    void an_empty_node_joins_despite_delays_and_restarts() {
        try (Cluster cluster = new Cluster(folder, 3, limits(64, 1))) {
            cluster.startAll();
            for (int i = 0; i < 50; i++) {
                cluster.write(cluster.leader(), "line " + i + " " + "x".repeat(100));
            }
            Node lost = cluster.follower();
            String name = lost.member.node().name();
            cluster.stop(lost);
            cluster.loseData(name);
            cutLog(cluster);
            cluster.switchboard.lose(RaftServices.SNAPSHOT_OPEN);
            Node slow = cluster.start(name);
            awaitLongerThanTheCheckForRemovedMembers();
            assertThat(cluster.leader().replicator.status().members()).doesNotContain(slow.member);
            cluster.stop(slow);
            cluster.switchboard.heal();
            Node again = cluster.start(name);
            Cluster.await(
                    "it is a member again",
                    () -> cluster.leader().replicator.status().members().contains(again.member));
            cluster.write(again, "back");
            cluster.awaitSame();
        }
    }

    @Test
    void a_node_continues_when_the_log_of_the_others_starts_right_after_its_state() {
        try (Cluster cluster = new Cluster(folder, 3, limits(64, 1))) {
            cluster.startAll();
            cluster.write(cluster.leader(), "before " + "x".repeat(100));
            cluster.awaitSame();
            Node away = cluster.follower();
            Cluster.await(
                    "it has all of that durably",
                    () -> away.ledger.durable().equals(cluster.leader().ledger.applied()));
            cluster.stop(away);
            cutLog(cluster);
            cluster.write(cluster.leader(), "meanwhile " + "x".repeat(100));
            Cluster.await(
                    "that is durable with the leader",
                    () -> cluster.leader()
                            .ledger
                            .durable()
                            .equals(cluster.leader().ledger.applied()));
            Node back = cluster.start(away.member.node().name());
            cluster.awaitSame();
            assertThat(back.ledger.installs()).isZero();
        }
    }

    /**
     * A new leader starts a new log segment, and closed segments are purged once their entries are durable elsewhere.
     */
    private static void cutLog(Cluster cluster) {
        cluster.transfer(cluster.leader(), cluster.follower());
        cluster.write(cluster.leader(), "by the new leader");
        cluster.write(cluster.leader(), "and once more");
    }

    private static void awaitLongerThanTheCheckForRemovedMembers() {
        long begin = System.nanoTime();
        Cluster.await("seven seconds passed", () -> System.nanoTime() - begin > 7_000_000_000L);
    }

    @Test
    void a_partitioned_leader_rejoins_after_the_others_truncated_their_log() {
        try (Cluster cluster = new Cluster(folder, 3, limits(64, 1))) {
            cluster.startAll();
            for (int i = 0; i < 10; i++) {
                cluster.write(cluster.leader(), "line " + i);
            }
            cluster.awaitSame();
            Node old = cluster.leader();
            Node other = cluster.follower();
            cluster.switchboard.isolate(old.member.node());
            old.replicator.submit(Command.sessionless(Bytes.utf8("only in the old leader's log")));
            for (int i = 0; i < 10; i++) {
                cluster.write(other, "line without it " + i + " " + "x".repeat(100));
            }
            cluster.switchboard.heal();
            cluster.write(old, "back");
            cluster.awaitSame();
        }
    }

    @Test
    void a_write_with_an_unreadable_response_has_an_unknown_outcome() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node leader = cluster.leader();
            Node follower = cluster.follower();
            cluster.write(follower, "before");
            for (byte[] unreadable : List.of(new byte[0], new byte[] {9}, Codec.outcomes(List.of()))) {
                leader.transport.serve(
                        RaftServices.SUBMIT, (from, request) -> CompletableFuture.completedFuture(unreadable));
                assertThat(Cluster.get(follower.replicator.submit(Command.sessionless(Bytes.utf8("lost")))))
                        .isInstanceOf(Outcome.Unknown.class);
            }
        }
    }

    @Test
    void a_read_fails_when_the_responses_are_unreadable() {
        try (Cluster cluster = Cluster.started(folder, 3)) {
            Node leader = cluster.leader();
            cluster.write(leader, "before");
            for (Node node : cluster.nodes.values()) {
                node.transport.serve(
                        RaftServices.CONFIRM_TERM, (from, request) -> CompletableFuture.completedFuture(new byte[0]));
            }
            assertThat(leader.replicator.readBarrier().handle((position, failure) -> failure))
                    .succeedsWithin(Duration.ofSeconds(20))
                    .isNotNull();
        }
    }

    @Test
    void a_member_pulling_a_snapshot_continues_under_a_new_leader_that_would_send_none() {
        try (Cluster cluster = new Cluster(folder, 3, limits(64, 1))) {
            Node back = pullWhileAnotherLeads(cluster);
            cluster.switchboard.heal();
            cluster.write(back, "back");
            cluster.awaitSame();
        }
    }

    @Test
    void a_member_pulling_a_snapshot_is_not_flooded_with_entries() {
        int writes = 50;
        try (Cluster cluster = new Cluster(folder, 3, limits(64, 1))) {
            NodeId pulling = pullWhileAnotherLeads(cluster).member.node();
            int sent = cluster.switchboard.sent(RaftServices.APPEND, pulling);
            for (int i = 0; i < writes; i++) {
                cluster.write(cluster.leader(), "line " + i);
            }
            assertThat(cluster.switchboard.sent(RaftServices.APPEND, pulling) - sent)
                    .isLessThan(writes);
        }
    }

    /** Until all is healed the node waits for the files of a former leader, while one leads that has the whole log. */
    private static Node pullWhileAnotherLeads(Cluster cluster) {
        cluster.startAll();
        Node first = cluster.leader();
        Node away = cluster.follower();
        Node hoarder = cluster.thirdBeside(first, away);
        hoarder.ledger.persistNothing();
        cluster.stop(away);
        for (int i = 0; i < 10; i++) {
            cluster.write(first, "line " + i + " " + "x".repeat(100));
        }
        cluster.transfer(first, hoarder);
        cluster.transfer(hoarder, first);
        cluster.write(first, "in the next file of the log " + "x".repeat(100));
        Cluster.await(
                "the file before is gone",
                () -> first.replicator.division.getRaftLog().getStartIndex() > 0);
        cluster.switchboard.hold(RaftServices.SNAPSHOT_READ);
        Node back = cluster.start(away.member.node().name());
        Cluster.await(
                "it pulls a snapshot",
                () -> cluster.switchboard.sent(RaftServices.SNAPSHOT_READ, first.member.node()) > 0);
        cluster.transfer(first, hoarder);
        return back;
    }

    @Test
    void a_cluster_stopped_before_its_first_election_starts_again() {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.switchboard.lose(RaftServices.VOTE);
            cluster.startAll();
            List.copyOf(cluster.nodes.values()).forEach(cluster::stop);
            cluster.switchboard.heal();
            cluster.startAll();
            cluster.write(cluster.leader(), "at last");
            cluster.awaitSame();
        }
    }

    static RaftConfig.Limits limits(int unpersistedBytes, int logEntriesKept) {
        RaftConfig.Limits standard = RaftConfig.Limits.DEFAULT;
        return new RaftConfig.Limits(
                standard.commandsWaiting(),
                standard.bytesWaiting(),
                standard.entryCommands(),
                standard.entryBytes(),
                standard.entriesInFlight(),
                new Limit("raft.unpersisted-bytes-max", unpersistedBytes),
                new Limit("raft.log-entries-kept", logEntriesKept));
    }
}
