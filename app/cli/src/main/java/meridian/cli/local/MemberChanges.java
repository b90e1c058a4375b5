package meridian.cli.local;

import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.command.Waiting;
import meridian.node.ClusterApi;

/** Adds and removes members, for {@code meridian member} and {@code meridian up --nodes}. */
public record MemberChanges(ClusterConnection cluster, Screen screen) {
    private static final Duration DRAIN_POLL = Duration.ofMillis(500);

    public List<Member> list() {
        return cluster.members()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList();
    }

    public Optional<Member> at(String peer) {
        return list().stream().filter(member -> isAt(member, peer)).findFirst();
    }

    public static boolean isAt(Member member, String peer) {
        return member.getPeerURLsList().stream().anyMatch(url -> url.endsWith("//" + peer));
    }

    public void add(String peer, boolean learner) {
        cluster.members()
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs("http://" + peer)
                        .setIsLearner(learner)
                        .build());
    }

    /** An interrupted command may have added the voter already. */
    public void addIfAbsent(String peer) {
        if (at(peer).isEmpty()) {
            add(peer, false);
        }
    }

    public void remove(Member member, boolean drain) {
        if (drain && !member.getName().isEmpty()) {
            drain(member.getName());
        }
        cluster.members()
                .memberRemove(
                        MemberRemoveRequest.newBuilder().setID(member.getID()).build());
    }

    private void drain(String node) {
        List<String> shown = List.of();
        while (true) {
            List<String> pending = List.of(Waiting.poll(() -> ClusterApi.DRAIN.send(cluster, node), screen));
            if (pending.isEmpty()) {
                return;
            }
            if (!pending.equals(shown)) {
                screen.remark("Draining " + node + ": " + String.join("; ", pending));
                shown = pending;
            }
            LockSupport.parkNanos(DRAIN_POLL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new Failure("Interrupted; " + node + " is still a member.");
            }
        }
    }
}
