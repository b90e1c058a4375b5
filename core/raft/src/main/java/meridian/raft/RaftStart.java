package meridian.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.net.Transport;
import meridian.raft.log.DamagedLog;
import meridian.raft.log.LogCheck;
import meridian.raft.patch.RatisThreads;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the Ratis server: from an existing log, as an initial member, or as a joining node. */
final class RaftStart {
    private static final Logger LOG = LoggerFactory.getLogger(RaftStart.class);

    private RaftStart() {}

    static RaftServer server(
            RaftConfig config,
            Transport transport,
            MachineAdapter adapter,
            ClusterBootstrap bootstrap,
            ReadLease lease,
            Disk disk)
            throws IOException, InterruptedException {
        RaftGroupId groupId = Peers.groupId(config.cluster());
        boolean hasLog = disk.exists(config.groupFolder());
        if (hasLog) {
            new LogCheck(disk, config.groupFolder()).beforeStart();
        }
        List<Member> members = hasLog ? bootstrap.decided() : bootstrap.decide();
        Parameters parameters = new Parameters();
        parameters.put(NodeRpcType.PARAMETER_TRANSPORT, transport, Transport.class);
        parameters.put(NodeRpcType.PARAMETER_CONFIG, config, RaftConfig.class);
        parameters.put(NodeRpcType.PARAMETER_LEASE, lease, ReadLease.class);
        return RaftServer.newBuilder()
                .setServerId(Peers.peerId(config.self()))
                .setGroup(RaftGroup.valueOf(
                        groupId, members.stream().map(Peers::peer).toList()))
                .setOption(hasLog ? StartupOption.RECOVER : StartupOption.FORMAT)
                .setStateMachine(adapter)
                .setProperties(RaftSettings.properties(config))
                .setParameters(parameters)
                .setThreadGroup(RatisThreads.GROUP)
                .build();
    }

    /** A log that starts after the state machine's applied position would leave a gap. */
    static void requireGapless(RaftServer.Division division, StateMachine machine) {
        long start = division.getRaftLog().getStartIndex();
        long applied = machine.applied().index();
        if (start > applied + 1) {
            throw new IllegalStateException(
                    "the log begins at index " + start + " but the state machine's state ends at " + applied);
        }
    }

    static DamagedLog explain(RaftConfig config, Exception failure) {
        Path folder = config.logFolder();
        LOG.error("The log in {} is unusable", folder, failure);
        return new DamagedLog("the log in " + folder + " cannot be used: " + Failures.message(failure), failure);
    }
}
