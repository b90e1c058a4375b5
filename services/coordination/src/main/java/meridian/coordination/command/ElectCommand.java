package meridian.coordination.command;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaderRequest;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import meridian.command.ClusterCommand;
import meridian.command.ExitCode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        description = "Campaigns in an election and leads until stopped, or observes the leader.",
        footer = {
            "",
            "A candidate prints its key and its value once it leads, and exits with 75 if it loses leadership. With",
            "--listen each new leader's key and value are printed.",
            "",
            "Examples:",
            "  meridian elect scheduler node-a",
            "  meridian elect --listen scheduler"
        })
public final class ElectCommand extends ClusterCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NAME", description = "The election's name.")
    private String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The candidate's value.")
    private @Nullable String value;

    @Option(names = "--listen", description = "Observe the leader until stopped.")
    private boolean listen;

    @Mixin
    private TimeToLive timeToLive = new TimeToLive();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
        String reported = value;
        if (listen == (reported != null)) {
            throw new ParameterException(
                    Objects.requireNonNull(spec, "picocli sets it").commandLine(),
                    "Give a VALUE to be a candidate, or --listen to observe the leader.");
        }
        return reported == null ? follow() : lead(reported);
    }

    private int lead(String reported) {
        try (LiveLease lease = LiveLease.grant(remote, timeToLive.duration())) {
            Runtime.getRuntime().addShutdownHook(new Thread(lease::close));
            CampaignRequest request = CampaignRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8(name))
                    .setLease(lease.id())
                    .setValue(ByteString.copyFromUtf8(reported))
                    .build();
            show(lease.hold(lease.obtain(session -> ElectionGrpc.newBlockingStub(session.channel())
                    .campaign(request)
                    .getLeader()
                    .getKey())));
            lease.outlives(new CompletableFuture<>());
            screen.remark("'" + reported + "' leads '" + name + "' no more: " + lease.whyLost());
            return ExitCode.LOST;
        }
    }

    private int follow() {
        LeaderRequest request = LeaderRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .build();
        return remote.with(session -> {
            ElectionGrpc.newBlockingStub(session.channel())
                    .observe(request)
                    .forEachRemaining(response -> show(response.getKv()));
            return ExitCode.OK;
        });
    }

    private void show(KeyValue leader) {
        screen.print(leader.getKey().toStringUtf8());
        screen.print(leader.getValue().toStringUtf8());
    }
}
