package meridian.chaos.attack;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.chaos.NodeLayout;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;
import meridian.protocol.OperationsGrpc;
import meridian.protocol.RunRequest;

/**
 * A node as attackers see it.
 *
 * @param gateway where {@code /admin/*} needs a login, and {@code /files/*} serves a folder
 * @param pid of the node's process
 * @param channel to the client port
 * @param attackers as {@link Attacker#createAll} returns them
 */
public record Target(NodeLayout place, Address gateway, long pid, Channel channel, List<Attacker> attackers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    Attacker guest() {
        return attackers.getFirst();
    }

    Attacker reader() {
        return attackers.get(1);
    }

    Attacker owner() {
        return attackers.get(2);
    }

    /** Runs an operation with any request, and returns whether it has succeeded. */
    boolean run(String token, ApiCall<?, ?> call, String json) {
        try {
            OperationsGrpc.newBlockingStub(
                            new ClusterConnection(channel, TIMEOUT).with(token).channel())
                    .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .run(RunRequest.newBuilder()
                            .setName(call.operation())
                            .setJson(json)
                            .build());
            return true;
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    Address client() {
        return place.client();
    }

    Address metrics() {
        return place.metrics();
    }

    Address s3() {
        return place.port("files");
    }

    Address kafkaLogins() {
        return new Address(place.port("kafka").host(), place.port("kafka").port() + 1);
    }
}
