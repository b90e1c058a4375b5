package meridian.edge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import meridian.base.Address;
import meridian.base.Amount;
import meridian.edge.balance.Endpoint;
import meridian.edge.proxy.Tiers;
import meridian.edge.service.Service;
import meridian.edge.service.ServiceStatus;
import meridian.edge.service.ServiceStatus.EndpointStatus;
import meridian.edge.telemetry.GatewayMetrics;
import meridian.server.AdminResponse;

/** Admin operations: gateway status and endpoint control. */
record GatewayControl(Gateway gateway, GatewayMetrics counted) {
    private static final Pattern SLASH = Pattern.compile("/");

    /** As in {@code /services/api/10.0.0.1:80/drain}. */
    AdminResponse change(String path, String value) {
        try {
            return change(SLASH.splitAsStream(path).toList(), value);
        } catch (IllegalArgumentException e) {
            return AdminResponse.text(AdminResponse.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static AdminResponse unknown() {
        return AdminResponse.text(
                AdminResponse.NOT_FOUND,
                "known here: POST /services/NAME/HOST:PORT/drain, …/admit, …/eject?30s and …/weigh?5");
    }

    private AdminResponse change(List<String> parts, String value) {
        if (parts.size() != 5 || !parts.get(1).equals("services")) {
            return unknown();
        }
        Service service = gateway.services().get(parts.get(2));
        if (service == null) {
            return AdminResponse.text(
                    AdminResponse.NOT_FOUND,
                    "no service " + parts.get(2) + "; there are "
                            + gateway.services().keySet());
        }
        Endpoint endpoint = service.find(Address.parse(parts.get(3)))
                .orElseThrow(() -> new IllegalArgumentException(service.name() + " has no endpoint " + parts.get(3)));
        switch (parts.get(4)) {
            case "drain" -> service.drain(endpoint);
            case "admit" -> service.readmit(endpoint);
            case "eject" -> service.eject(endpoint, parse(Amount::duration, value, "eject?30s"));
            case "weigh" -> service.weigh(endpoint, parse(Integer::valueOf, value, "weigh?5"));
            default -> {
                return unknown();
            }
        }
        return AdminResponse.text(AdminResponse.OK, "done");
    }

    private static <T> T parse(Function<String, T> parser, String value, String example) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + value + "' is not valid here, write it as in " + example, e);
        }
    }

    ObjectNode status() {
        ObjectNode status = counted.status();
        status.put("draining", gateway.isDraining()).put("underWay", gateway.underWay());
        ObjectNode listeners = status.putObject("listeners");
        gateway.ports().forEach(listeners::put);
        ArrayNode tiers = status.putArray("tiers");
        for (Tiers.Region region : gateway.regions()) {
            ArrayNode nodes = tiers.addObject()
                    .put("region", region.name())
                    .put("roundTripSeconds", region.roundTrip().toNanos() / 1e9)
                    .putArray("nodes");
            region.nodes().forEach(node -> nodes.add(node.name()));
        }
        ArrayNode services = status.putArray("services");
        gateway.services().values().forEach(service -> describe(services.addObject(), service.status()));
        return status;
    }

    private static void describe(ObjectNode node, ServiceStatus service) {
        node.put("service", service.name())
                .put("active", service.active())
                .put("retries", service.retries())
                .put("limit", service.limit())
                .put("panicking", service.panicking());
        ArrayNode endpoints = node.putArray("endpoints");
        for (EndpointStatus endpoint : service.endpoints()) {
            endpoints
                    .addObject()
                    .put("endpoint", endpoint.place().address().toString())
                    .put("weight", endpoint.place().weight())
                    .put("region", endpoint.place().region())
                    .put("healthy", endpoint.healthy())
                    .put("drained", endpoint.drained())
                    .put(
                            "ejectedSeconds",
                            endpoint.ejectedFor()
                                    .map(time -> time.toMillis() / 1e3)
                                    .orElse(0.0))
                    .put("inFlight", endpoint.inFlight())
                    .put("latencySeconds", endpoint.latency().toNanos() / 1e9)
                    .put("errorRate", endpoint.errorRate())
                    .put("ended", endpoint.ended())
                    .put("failed", endpoint.failed());
        }
    }
}
