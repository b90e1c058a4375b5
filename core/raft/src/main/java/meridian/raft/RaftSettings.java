package meridian.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Every Ratis setting that differs from its default or backs one of our guarantees, with the reason. */
final class RaftSettings {
    /** Beyond the bytes of the commands: their framing, and Ratis' own fields. */
    private static final int ENTRY_OVERHEAD = 1 << 20;

    private RaftSettings() {}

    static RaftProperties properties(RaftConfig config) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new NodeRpcType());
        promises(properties, config.logFolder());
        timeouts(properties, config.timeouts());
        log(properties, config.limits());
        threads(properties);
        if (config.secondary()) {
            small(properties);
        }
        if (config.shard()) {
            // The open segment and the one before it stay on the heap.
            RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("2MB"));
            RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("1MB"));
        }
        return properties;
    }

    /** Our guarantees depend on these. */
    private static void promises(RaftProperties properties, Path folder) {
        // The default is a folder for temporary files.
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        // A corrupt log stops the node; the other policy would continue with a truncated one.
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // Acknowledge after the fsync, never before.
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // We read through our own barrier (LeaderCheck). If Ratis' reads are ever used, they must not be stale.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        // A node that returns from a partition must not depose a healthy leader.
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // The state machine deduplicates requests; this cache only needs to outlive Ratis' own resends.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    }

    private static void timeouts(RaftProperties properties, RaftConfig.Timeouts timeouts) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(timeouts.electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(timeouts.electionMax()));
        // A group that just started has no leader to wait for.
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, time(timeouts.electionMin().dividedBy(5)));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, time(timeouts.electionMax().dividedBy(2)));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, time(timeouts.request()));
        // A leader that lost the quorum campaigns again as soon as the others are reachable.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, time(timeouts.electionMax()));
        RaftServerConfigKeys.setStagingTimeout(properties, time(timeouts.staging()));
        // By default a pause of the process longer than this shuts the server down for good.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
    }

    private static void log(RaftProperties properties, RaftConfig.Limits limits) {
        long entryMax = limits.entryBytes().max() + ENTRY_OVERHEAD;
        // The largest entry, and the largest append. The log writer's buffer (direct memory) must hold it.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(entryMax));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryMax + 64));
        RaftServerConfigKeys.Write.setByteLimit(
                properties,
                SizeInBytes.valueOf(entryMax * limits.entriesInFlight().max()));
        // Entries carry many commands: wait for nothing before sending one.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // Appends reach us in order on one connection, so they need not be put in order again.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // The commit index travels with the appends; logging it would double the entries and their fsyncs.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // Segments and their cache live on the Java heap.
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("32MB"));
        // A dead member must not retain the log forever: it gets a snapshot if it returns too late.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);

        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // The state machine fetches snapshots itself, as files (SnapshotFetch), when the leader says so.
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        // Purging follows the state machine's durable position (MachineAdapter).
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
    }

    /** The defaults are unlimited. */
    private static void threads(RaftProperties properties) {
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 2);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 2);
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, false);
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 2);
    }

    /** A node may have many such groups. A cached pool has one thread, which exits when idle. */
    private static void small(RaftProperties properties) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.ThreadPool.setServerCached(properties, true);
        RaftServerConfigKeys.ThreadPool.setClientCached(properties, true);
        RaftServerConfigKeys.ThreadPool.setProxyCached(properties, true);
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
