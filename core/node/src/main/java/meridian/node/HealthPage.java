package meridian.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import meridian.component.HealthCheck;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;

/** The health endpoint, in etcd's format. */
record HealthPage(HealthCheck check) implements AdminHandler {
    @Override
    public AdminResponse respond(AdminRequest question) {
        Optional<String> error = check.error().join();
        ObjectNode page = Json.object();
        error.ifPresentOrElse(
                reason -> page.put("health", "false").put("reason", reason), () -> page.put("health", "true"));
        return AdminResponse.json(error.isPresent() ? AdminResponse.UNAVAILABLE : AdminResponse.OK, page);
    }
}
