package meridian.registry.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;
import meridian.registry.catalog.UserEvent;
import meridian.registry.write.FireEvent;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Regexes;

/** {@code /v1/event}: user events. */
final class EventEndpoints {
    private static final int PAYLOAD_BYTES_MAX = 512;
    private static final int FILTER_LENGTH_MAX = 128;
    private static final String INDEX = "X-Consul-Index";

    private EventEndpoints() {}

    static void addTo(Routes routes) {
        routes.action("PUT", "event/fire/", EventEndpoints::fire);
        routes.hashed(
                "event/list",
                new Routes.Hashed("index", INDEX, call -> Keyspace.EVENT.key(call.datacenter()), EventEndpoints::list));
    }

    private static CompletableFuture<AdminResponse> fire(Call call) {
        Body.expect(!call.name().isEmpty(), "The event's name", "not empty");
        Body.expect(
                call.content().length() <= PAYLOAD_BYTES_MAX, "The payload", "at most " + PAYLOAD_BYTES_MAX + " bytes");
        Body.expect(
                call.parameter("tag").isEmpty() || !call.parameter("service").isEmpty(), "service", "given with tag");
        UserEvent event = new UserEvent(
                call.datacenter(),
                0,
                call.registry().newId(),
                call.name(),
                Base64.getEncoder().encodeToString(call.content().array()),
                filter(call, "node"),
                filter(call, "service"),
                filter(call, "tag"));
        return call.write(List.of(new FireEvent(event)), Responses.json(json(event)));
    }

    private static String filter(Call call, String name) {
        String regex = Body.printable(name, call.parameter(name), FILTER_LENGTH_MAX);
        try {
            Regexes.compile(regex);
        } catch (IllegalArgumentException e) {
            throw RegistryException.invalid("Invalid " + name + " filter: " + e.getMessage());
        }
        return regex;
    }

    private static AdminResponse list(Call call) {
        NodeRef agent = call.home();
        List<Instance> local = call.readable(call.catalog(), Instance.class, agent.key(Keyspace.INSTANCE))
                .map(Stored::row)
                .toList();
        Runnable deadline = call.filterDeadline();
        List<UserEvent> events = call.readable(call.catalog(), UserEvent.class, Keyspace.EVENT.key(call.datacenter()))
                .map(Stored::row)
                .filter(event ->
                        call.parameter("name").isEmpty() || event.name().equals(call.parameter("name")))
                .filter(event ->
                        matcher(event.nodeFilter(), deadline).test(agent.name()) && isForOneOf(local, event, deadline))
                .toList();
        return Responses.array(events.stream().map(EventEndpoints::json))
                .with(INDEX, events.isEmpty() ? "1" : indexOf(events.getLast()))
                .with("X-Consul-KnownLeader", "true")
                .with("X-Consul-LastContact", "0");
    }

    private static boolean isForOneOf(List<Instance> instances, UserEvent event, Runnable deadline) {
        Predicate<String> service = matcher(event.serviceFilter(), deadline);
        Predicate<String> tag = matcher(event.tagFilter(), deadline);
        return event.serviceFilter().isEmpty()
                || instances.stream()
                        .anyMatch(each -> service.test(each.service())
                                && (event.tagFilter().isEmpty()
                                        || each.tags().stream().anyMatch(tag)));
    }

    private static Predicate<String> matcher(String regex, Runnable deadline) {
        com.google.re2j.Pattern pattern = Regexes.compile(regex);
        return text -> {
            deadline.run();
            return pattern.matcher(text).find();
        };
    }

    /** {@code consul watch} computes the same from each event's ID, to find where the new ones begin. */
    private static String indexOf(UserEvent event) {
        UUID id = UUID.fromString(event.id());
        return Long.toUnsignedString(id.getMostSignificantBits() ^ id.getLeastSignificantBits());
    }

    private static ObjectNode json(UserEvent event) {
        return Json.object()
                .put("ID", event.id())
                .put("Name", event.name())
                .put("Payload", event.base64().isEmpty() ? null : event.base64())
                .put("NodeFilter", event.nodeFilter())
                .put("ServiceFilter", event.serviceFilter())
                .put("TagFilter", event.tagFilter())
                .put("Version", 1)
                .put("LTime", event.number());
    }
}
