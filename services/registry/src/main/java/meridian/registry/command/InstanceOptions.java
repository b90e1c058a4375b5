package meridian.registry.command;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.base.Address;
import meridian.command.Failure;
import meridian.server.Json;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that define an instance and its checks. */
final class InstanceOptions {
    @Parameters(index = "0", paramLabel = "NAME", description = "The service's name.")
    private String name = "";

    @Option(names = "--port", required = true, paramLabel = "PORT", description = "The instance's port.")
    private int port;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "Its address (default: the one from which this machine reaches the node).")
    private String address = "";

    @Option(names = "--id", paramLabel = "ID", description = "Its ID (default: NAME-ADDRESS-PORT).")
    private String id = "";

    @Option(names = "--tag", paramLabel = "TAG", description = "A tag; can be repeated.")
    private List<String> tags = new ArrayList<>();

    @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Metadata; can be repeated.")
    private Map<String, String> meta = new TreeMap<>();

    @Option(names = "--weight", paramLabel = "N", description = "Its relative share of requests (default: 1).")
    private int weight = 1;

    @Option(names = "--http", paramLabel = "PATH", description = "Adds an HTTP check of this path or URL.")
    private String http = "";

    @Option(names = "--tcp", description = "Adds a TCP check of its port.")
    private boolean tcp;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "The interval and timeout of these checks (default: 5s).")
    private String interval = "5s";

    /** The body for {@code agent/service/register}. */
    ObjectNode definition(RegistryClient client) throws IOException {
        if (port < 1 || port > Character.MAX_VALUE) {
            throw new Failure("--port must be from 1 to 65535.");
        }
        Address target = new Address(address.isBlank() ? client.localAddress() : address, port);
        ObjectNode json = Json.object()
                .put("Name", name)
                .put("ID", id.isEmpty() ? name + "-" + target.host() + "-" + port : id)
                .put("Address", target.host())
                .put("Port", port);
        tags.forEach(json.putArray("Tags")::add);
        meta.forEach(json.putObject("Meta")::put);
        json.putObject("Weights").put("Passing", weight).put("Warning", 1);
        ArrayNode checks = json.putArray("Checks");
        if (!http.isEmpty()) {
            checks.addObject()
                    .put("HTTP", http.startsWith("/") ? "http://" + target + http : http)
                    .put("Interval", interval)
                    .put("Timeout", interval);
        }
        if (tcp) {
            checks.addObject()
                    .put("TCP", target.toString())
                    .put("Interval", interval)
                    .put("Timeout", interval);
        }
        return json;
    }
}
