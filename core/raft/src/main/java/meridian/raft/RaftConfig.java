package meridian.raft;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import meridian.base.Limit;
import meridian.server.Tasks;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A node's Raft configuration for one group.
 *
 * @param folder for the log and received snapshots
 * @param initial the initial members, including this node; empty for a node that is added to a running cluster. Used
 *     only by a node without data
 * @param appendsInFlight the maximum in-flight appends per follower
 * @param secondary whether it is an additional group of a running cluster. Then {@code initial} has real incarnations,
 *     and the log uses less memory
 * @param shard whether a node may have dozens of such groups, so that the log uses less still
 */
public record RaftConfig(
        Path folder,
        String cluster,
        Member self,
        List<Member> initial,
        Timeouts timeouts,
        Limits limits,
        int appendsInFlight,
        boolean secondary,
        boolean shard) {
    public RaftConfig {
        initial = List.copyOf(initial);
        new Limit("raft.appends-in-flight", appendsInFlight);
    }

    /** For the system group. */
    public RaftConfig(
            Path folder,
            String cluster,
            Member self,
            List<Member> initial,
            Timeouts timeouts,
            Limits limits,
            int appendsInFlight) {
        this(folder, cluster, self, initial, timeouts, limits, appendsInFlight, false, false);
    }

    /** @param known the initial members, if the member is one of them; otherwise the nodes to send join requests to */
    public RaftConfig forGroup(int number, Path groupFolder, Member member, List<Member> known) {
        return new RaftConfig(
                groupFolder, cluster + "/" + number, member, known, timeouts, limits, appendsInFlight, true, false);
    }

    public RaftConfig asShard(boolean isShard) {
        return new RaftConfig(folder, cluster, self, initial, timeouts, limits, appendsInFlight, secondary, isShard);
    }

    public static RaftConfig of(Path folder, String cluster, Member self, List<Member> initial) {
        return new RaftConfig(folder, cluster, self, initial, Timeouts.DEFAULT, Limits.DEFAULT, 8);
    }

    /** The distance of this node's client port from the lowest one among these members on its host. */
    public int portOffset(Collection<Member> members) {
        URI own = URI.create(self.client());
        return own.getPort()
                - members.stream()
                        .map(each -> URI.create(each.client()))
                        .filter(each -> Objects.equals(each.getHost(), own.getHost()))
                        .mapToInt(URI::getPort)
                        .min()
                        .orElse(own.getPort());
    }

    /** For mostly idle threads. A node may have many secondary groups, so theirs are virtual. */
    ThreadFactory threads(String name) {
        return secondary ? Tasks.virtualThreads(name) : Tasks.threads(name);
    }

    /** Returns the file with the last committed position. It is outside the Raft folder, whose loss it must show. */
    public static Path commitFile(Path folder) {
        return folder.resolveSibling("committed");
    }

    Path logFolder() {
        return folder.resolve("log");
    }

    public Path groupFolder() {
        return logFolder().resolve(Peers.groupId(cluster).getUuid().toString());
    }

    Duration requestTimeout() {
        return timeouts.request();
    }

    public record Timeouts(
            Duration electionMin,
            Duration electionMax,
            Duration request,
            Duration leader,
            Duration staging,
            Duration lingerMax,
            Duration companyDelay,
            Duration newsDelay) {
        public static final Timeouts DEFAULT = Description.defaults(Timeouts::read);

        public static Timeouts read(Fields fields) {
            return new Timeouts(
                    fields.value(
                            "election-timeout-min",
                            Kinds.PERIOD,
                            "750ms",
                            "A follower starts an election after a random time between this and election-timeout-max without a heartbeat. Heartbeats are sent at half this interval. Keep it above three times the longest round trip between voters; on links that lose packets, use ten times."),
                    fields.value("election-timeout-max", Kinds.PERIOD, "1.25s", "Maximum election timeout."),
                    fields.value("request-timeout", Kinds.PERIOD, "3s", "Timeout of a message between nodes."),
                    fields.value(
                            "leader-timeout", Kinds.PERIOD, "5s", "How long reads wait for a leader before they fail."),
                    fields.value(
                            "staging-timeout",
                            Kinds.PERIOD,
                            "1m",
                            "How long a new member may go without progress while it catches up."),
                    fields.value(
                            "linger-max",
                            Kinds.PERIOD_OR_NONE,
                            "2ms",
                            "How long a batch may linger for the next commands of the clients just served, at most half the latency of an entry; 0ms sends it immediately."),
                    fields.value(
                            "company-delay",
                            Kinds.PERIOD_OR_NONE,
                            "10ms",
                            "How long a write to the wait queue of a contended lock may be delayed to share a batch with other writes; 0ms writes it immediately."),
                    fields.value(
                            "news-delay",
                            Kinds.PERIOD_OR_NONE,
                            "2ms",
                            "How long the leader may wait for the next entry to piggyback the commit index. Watchers and serializable reads on followers lag by at most this; linearizable reads do not wait."));
        }

        public Timeouts {
            if (electionMin.compareTo(electionMax) >= 0 || electionMin.isNegative() || electionMin.isZero()) {
                throw new IllegalArgumentException("raft.election-timeout-min " + electionMin.toMillis()
                        + " ms must be positive and less than raft.election-timeout-max " + electionMax.toMillis()
                        + " ms");
            }
        }
    }

    public record Limits(
            Limit commandsWaiting,
            Limit bytesWaiting,
            Limit entryCommands,
            Limit entryBytes,
            Limit entriesInFlight,
            Limit unpersistedBytes,
            Limit logEntriesKept) {
        public static final Limits DEFAULT = Description.defaults(Limits::read);

        public static Limits read(Fields fields) {
            return new Limits(
                    new Limit(
                            "raft.commands-waiting-max",
                            fields.value(
                                    "commands-waiting-max",
                                    Kinds.COUNT,
                                    "20000",
                                    "Maximum queued writes on a node; more are refused.")),
                    new Limit(
                            "raft.bytes-waiting-max",
                            fields.value("bytes-waiting-max", Kinds.BYTES, "64MiB", "Maximum bytes of queued writes.")),
                    new Limit(
                            "raft.entry-commands-max",
                            fields.value(
                                    "entry-commands-max", Kinds.COUNT, "2000", "Maximum writes in one log entry.")),
                    new Limit(
                            "raft.entry-bytes-max",
                            fields.value(
                                    "entry-bytes-max",
                                    Kinds.BYTES,
                                    "2MiB",
                                    "The bytes of writes in one entry of the log; also the largest single write.")),
                    new Limit(
                            "raft.entries-in-flight-max",
                            fields.value("entries-in-flight-max", Kinds.COUNT, "8", "Maximum log entries in flight.")),
                    new Limit(
                            "raft.unpersisted-bytes-max",
                            fields.value(
                                    "unpersisted-bytes-max",
                                    Kinds.BYTES,
                                    "256MiB",
                                    "Maximum log to replay after a crash: the store is flushed after this much was applied.")),
                    new Limit(
                            "raft.log-entries-kept",
                            fields.value(
                                    "log-entries-kept",
                                    Kinds.COUNT,
                                    "2000",
                                    "Entries retained before the store's flushed position, so that a briefly absent node needs no snapshot. Beyond 16 MiB they are retained only for about a minute.")));
        }
    }
}
