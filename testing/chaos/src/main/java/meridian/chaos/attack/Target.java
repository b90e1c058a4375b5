package meridian.chaos.attack;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.chaos.NodeLayout;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.server.HttpCall;
import meridian.server.Json;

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

    Attacker deployer() {
        return attackers.get(3);
    }

    /** Sends any request to the administration API, and returns whether it has succeeded. */
    boolean run(String token, String route, String json) {
        String[] parts = route.replace(ApiCall.NAME, Attacker.RESOURCE).split(" ", 2);
        HttpCall call = new HttpCall(parts[0], "http://" + client() + ApiCall.PREFIX + parts[1], TIMEOUT)
                .bearer(Optional.of(token));
        try {
            HttpCall.Response response = (parts[0].equals("GET")
                            ? call
                            : call.body("application/json", Bytes.utf8(json).array()))
                    .open(Optional.empty());
            response.bytes();
            return response.isSuccess();
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the node's OpenAPI document. */
    JsonNode api() {
        return new ApiClient(client().toString(), Optional.empty(), Optional.of(guest().token()))
                .send("GET", "openapi.json", Json.object(), Map.of(), TIMEOUT);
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
