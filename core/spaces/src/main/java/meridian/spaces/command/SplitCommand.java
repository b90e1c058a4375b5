package meridian.spaces.command;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import meridian.command.ClusterConnection;
import meridian.protocol.ShardStatus;
import meridian.protocol.SpaceStatus;
import meridian.protocol.SplitShardRequest;
import meridian.spaces.Spaces;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Splits a shard in two, while it is in use.",
        footer = {"", "Examples:", "  meridian space split events --at 2027/", "  meridian space split events"})
final class SplitCommand extends SpaceCommand {
    @Parameters(paramLabel = "NAME", description = "The name of a sharded space.")
    private String name = "";

    @Option(
            names = "--at",
            paramLabel = "KEY",
            description = "The first key of the upper half (default: the median of the largest shard).")
    private String key = "";

    /** How many there were when the split was accepted; 0 before. */
    private int shards;

    @Override
    protected void run(ClusterConnection cluster) {
        showShards(follow(cluster, name, space -> {
            if (shards == 0 && !request(cluster, space)) {
                return Optional.of(Spaces.UNSETTLED);
            }
            boolean done = space.getShardsCount() > shards
                    && space.getShardsList().stream().noneMatch(ShardStatus::getSplitting);
            return done ? Optional.empty() : Optional.of("is splitting a shard");
        }));
    }

    private boolean request(ClusterConnection cluster, SpaceStatus space) {
        try {
            cluster.spaces()
                    .splitShard(SplitShardRequest.newBuilder()
                            .setName(name)
                            .setKey(ByteString.copyFromUtf8(key))
                            .build());
            shards = space.getShardsCount();
            return true;
        } catch (StatusRuntimeException e) {
            if (String.valueOf(e.getStatus().getDescription()).endsWith(Spaces.UNSETTLED)) {
                return false;
            }
            throw e;
        }
    }
}
