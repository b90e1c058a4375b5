package meridian.registry.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.command.Text;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.http.ConsulApi;
import meridian.server.AdminResponse;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.server.TlsFiles;

/** The commands' HTTP client. It moves on to the next node when one fails; all its requests can be repeated. */
final class RegistryClient {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final int CONNECT_MILLIS = 2000;

    private final Remote remote;
    private final List<Address> nodes;
    private final Optional<SSLSocketFactory> tls;

    private String token;
    private int current;

    record Response(int status, String body, long index, boolean stale) {
        JsonNode json() {
            try {
                return Json.read(body);
            } catch (JsonProcessingException e) {
                throw new Failure("The response is not JSON.", e);
            }
        }

        Response orFail() {
            if (status != AdminResponse.OK) {
                throw new Failure(Text.printable(body));
            }
            return this;
        }
    }

    RegistryClient(Remote remote, int usualPort) {
        this.remote = remote;
        this.nodes = remote.listening("registry", usualPort);
        this.tls = remote.tls()
                .map(files -> TlsFiles.clientSockets(files.authorities(), files.certificate(), files.key()));
        this.token = remote.token().orElse("");
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The address from which this machine reaches the node. No packet is sent. */
    synchronized String localAddress() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(
                    InetAddress.getByName(nodes.get(current).connectable().host()),
                    nodes.get(current).port());
            return socket.getLocalAddress().getHostAddress();
        }
    }

    void register(JsonNode definition, String region) {
        put("agent/service/register?replace-existing-checks&dc=" + region, definition.toString());
    }

    Response get(String path) {
        return send("GET", path, "", TIMEOUT).orFail();
    }

    void put(String path, String body) {
        send("PUT", path, body, TIMEOUT).orFail();
    }

    synchronized Response send(String method, String path, String body, Duration timeout) {
        String error = "";
        for (int attempt = 0; attempt < nodes.size(); attempt++) {
            try {
                Response response = request(method, path, body, timeout);
                // A login expires.
                if (response.status == AdminResponse.FORBIDDEN && remote.user().isPresent()) {
                    token = remote.token().orElse("");
                    response = request(method, path, body, timeout);
                }
                if (response.status < RegistryException.SERVER_ERROR) {
                    return response;
                }
                error = Text.printable(response.body);
            } catch (IOException e) {
                error = "Failed to reach the registry at " + nodes.get(current) + ": " + e.getMessage();
            }
            current = (current + 1) % nodes.size();
        }
        throw new Failure(error);
    }

    private Response request(String method, String path, String body, Duration timeout) throws IOException {
        String url =
                (tls.isPresent() ? "https://" : "http://") + nodes.get(current).connectable() + "/v1/" + path;
        HttpCall call = new HttpCall(method, url, timeout).header("X-Consul-Token", token);
        HttpCall.Response response = (body.isEmpty()
                        ? call
                        : call.body("application/json", Bytes.utf8(body).array()))
                .open(tls, http -> http.setConnectTimeout(CONNECT_MILLIS));
        if (response.header(ConsulApi.FILTERED).isPresent()) {
            return new Response(
                    AdminResponse.FORBIDDEN, Permissions.denied("a valid token").getMessage(), 0, false);
        }
        return new Response(
                response.status(),
                Bytes.wrap(response.bytes()).toUtf8(),
                response.header("X-Consul-Index").map(Long::valueOf).orElse(0L),
                response.header("X-Consul-KnownLeader").equals(Optional.of("false")));
    }
}
