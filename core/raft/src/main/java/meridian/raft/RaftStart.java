package meridian.raft;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.base.SystemErrors;
import meridian.net.Transport;
import meridian.raft.log.DamagedLog;
import meridian.raft.log.LogCheck;
import meridian.raft.patch.RatisThreads;
import meridian.server.Refusal;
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

    /** Returns a {@link DamagedLog}, unless the machine is at fault and the log may be whole. */
    static RuntimeException explain(RaftConfig config, Exception failure) {
        Path folder = config.logFolder();
        LOG.error("The log in {} is unusable", folder, failure);
        String message = "the log in " + folder + " cannot be used: " + Failures.message(failure);
        return failure instanceof Refusal || SystemErrors.isCauseOf(failure)
                ? new Refusal(REFUSED, "Failed to start: " + message)
                : new DamagedLog(message, failure);
    }
}
