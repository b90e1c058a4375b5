package meridian.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.component.ComponentStatus;
import meridian.component.HealthCheck;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;

/** The readiness endpoint: the node is healthy, and no component is starting or has failed. */
record ReadyPage(HealthCheck check, Supplier<Map<String, ComponentStatus>> statuses) implements AdminHandler {
    private static final Set<ComponentStatus.State> NOT_READY =
            Set.of(ComponentStatus.State.STARTING, ComponentStatus.State.FAILED);

    @Override
    public AdminResponse respond(AdminRequest request) {
        Optional<String> error = check.error()
                .join()
                .or(() -> statuses.get().entrySet().stream()
                        .filter(each -> NOT_READY.contains(each.getValue().state()))
                        .map(each ->
                                each.getKey() + " is " + each.getValue().state().label())
                        .findFirst());
        ObjectNode page = Json.object().put("ready", error.isEmpty());
        error.ifPresent(reason -> page.put("reason", reason));
        return AdminResponse.json(error.isPresent() ? AdminResponse.UNAVAILABLE : AdminResponse.OK, page);
    }
}
