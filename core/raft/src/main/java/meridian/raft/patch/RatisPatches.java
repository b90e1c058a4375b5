package meridian.raft.patch;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import meridian.base.Disk;
import meridian.server.PatchedLibrary;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.AdminRequests;
import org.apache.ratis.server.impl.Elections;
import org.apache.ratis.server.storage.AtomicMetadataFile;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.jspecify.annotations.Nullable;

/**
 * The repairs of Apache Ratis. Meridian uses its log, its elections and its membership changes. In a few places it breaks a rule of Raft,
 * or stops making progress, when a disk is slow or full or the members change. This package corrects that from outside, without a fork:
 * all messages pass through our transport ({@code NodeRpc}), where they can be delayed, changed or failed.
 *
 * <p>A member is a <i>follower</i>, a <i>candidate</i>, the <i>leader</i>, or a <i>learner</i>, which gets the log but has no vote. Ratis
 * calls a learner a listener, and a node's member of a group a <i>division</i>. It changes terms and roles under the division's monitor.
 *
 * <h2>Invariants that protect data</h2>
 *
 * <ol>
 *   <li><b>An acknowledged entry is on the follower's disk.</b> Ratis acknowledges a resent entry that it has only in memory, so a power
 *       loss could lose a committed write. {@link DurableAppends} holds the reply to entries until all earlier appends are written, and then
 *       checks it against the flushed index.
 *   <li><b>A follower acknowledges only in the term of the append.</b> While an entry waits for the disk, the follower may vote for a
 *       leader that lacks it. {@link DurableAppends} compares the terms under the monitor. If this check or the previous one fails, the
 *       leader gets an error, and treats the append as lost.
 *   <li><b>The stored term and vote survive a failed write, and the term never decreases.</b> On a full disk Ratis replaces their file
 *       with an empty one. {@link AtomicMetadataFile} keeps the old file and reports the failure.
 *   <li><b>The members are stored before their log entry can be purged.</b> If Ratis cannot store those that come with a
 *       snapshot, it tells only the leader, and does not try again. {@link SnapshotNotices} then stops the member.
 *   <li><b>A read is confirmed by a round that began after it arrived.</b> Ratis reuses earlier rounds, so a deposed leader can serve
 *       stale data. Its reads are therefore not used at all: {@code LeaderCheck} replaces them.
 * </ol>
 *
 * <h2>Repairs that keep a group available</h2>
 *
 * <ul>
 *   <li><b>Learner to voter.</b> A promotion holds the monitor and waits for the election timer, which may be waiting for the monitor.
 *       {@link #stopLearnerTimer} ends that timer at the start; the promotion starts a new one. The leader also keeps telling the
 *       promoted member that it is initializing, which can keep it out of elections: see {@link #clearInitializing}.
 *   <li><b>Voter to learner.</b> Ratis leaves a demoted voter a follower, and shuts it down at its next election. {@link Demotion}
 *       pauses its elections, and removes the order to shut down from the replies to a member that has missed its demotion.
 *   <li><b>Candidate or leader to follower.</b> An append waits for the election to end, which waits for votes that the same event loop must
 *       deliver. {@link DurableAppends#take} moves such an append to another thread.
 *   <li><b>A leader that removes itself.</b> It closes under the monitor and waits for its executor, where a request may be waiting for
 *       the monitor. {@link #setConfiguration} and {@link #transferLeadership} do not use that executor.
 *   <li><b>Snapshots.</b> A follower that has fetched a snapshot accepts no entries until the leader repeats its notification, which a
 *       new leader may never do. {@link SnapshotNotices} repeats it locally. Installing it while the log is being written would close
 *       the division, so it waits for {@link DurableAppends#written}. Our {@code PipelinedAppender} ends the notifications to a follower
 *       whose state ends right before the leader's log, which Ratis would repeat forever.
 *   <li><b>Errors without a type.</b> {@link #isBusy} recognises a request that should be retried, and {@link RatisThreads} a harmless
 *       exception during shutdown. Any other exception that ends a thread of Ratis stops the node.
 * </ul>
 *
 * <h2>When Ratis changes</h2>
 *
 * The repairs rely on behaviour that Ratis does not promise, so {@link #check} refuses to start with another version. Three classes are in
 * Ratis' own packages, where the compiler checks their access to its internals; only this package may use them. {@code docs/patches.md}
 * names the test that fails without each repair.
 */
public final class RatisPatches {
    private static final String BUILD = "/META-INF/maven/org.apache.ratis/ratis-server/pom.properties";

    private RatisPatches() {}

    /** Refuses a version of Ratis with which the repairs were not tested. */
    public static void check() {
        Properties build = new Properties();
        try (InputStream file = RaftStorageImpl.class.getResourceAsStream(BUILD)) {
            if (file != null) {
                build.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        PatchedLibrary.requireVersion("Ratis", "3.3.1", build.getProperty("version", "unknown"));
    }

    /** Protects the term and the vote against failed writes. */
    public static void protectStorage(RaftStorage storage, Disk disk) throws IOException {
        AtomicMetadataFile.install(storage, disk::replace);
    }

    /** Ends a learner's election timer. Ratis takes that role only when it starts: call this then, before any message can promote it. */
    public static void stopLearnerTimer(RaftServer.Division division) throws InterruptedIOException {
        if (!division.getInfo().isListener()) {
            return;
        }
        Thread timer = Elections.timer(division);
        timer.interrupt();
        try {
            timer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while stopping a learner's election timer");
        }
    }

    /** Returns the append without the flag {@code initializing} if its addressee has a vote. */
    public static AppendEntriesRequestProto clearInitializing(
            AppendEntriesRequestProto request, RaftServer.Division leader, RaftPeerId follower) {
        return request.getInitializing() && leader.getRaftConf().getPeer(follower) != null
                ? request.toBuilder().setInitializing(false).build()
                : request;
    }

    /** Starts a membership change on the caller's thread. */
    public static CompletableFuture<RaftClientReply> setConfiguration(
            RaftServer.Division division, SetConfigurationRequest request) throws IOException {
        return AdminRequests.submit(division, request);
    }

    /** Starts a change of the members' addresses only, which Ratis would take for no change. */
    public static CompletableFuture<RaftClientReply> setAddresses(
            RaftServer.Division division, SetConfigurationRequest request) throws IOException {
        return AdminRequests.setAddresses(division, request);
    }

    /** Starts a leadership transfer on the caller's thread. */
    public static CompletableFuture<RaftClientReply> transferLeadership(
            RaftServer.Division division, TransferLeadershipRequest request) throws IOException {
        return AdminRequests.submit(division, request);
    }

    /** Returns whether Ratis has refused a request only because a membership change is in progress. */
    public static boolean isBusy(@Nullable Throwable problem) {
        return problem instanceof ReconfigurationInProgressException
                || (problem instanceof TransferLeadershipException
                        && String.valueOf(problem.getMessage()).contains("reconfiguration in progress"));
    }
}
