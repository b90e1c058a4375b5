package meridian.registry;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.component.AccessControl;
import meridian.component.AdminAuth;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.Ref;
import meridian.registry.replica.Replica;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;

/** The data of the console's page: all services, the failing checks, and the instances of the selected service. */
record ServicesPage(Replica replica, AccessControl access) implements AdminAuth.Page {
    private static final int ROWS_MAX = 500;

    @Override
    public AdminResponse respond(AdminRequest request, Caller caller) {
        Permissions permissions = Permissions.of(caller, access);
        Catalog catalog = replica.catalog();
        String selected = request.parameter("service").orElse("");
        ObjectNode page = Json.object();
        ObjectNode services = page.putObject("services");
        ArrayNode instances = page.putArray("instances");
        catalog.entries(Keyspace.BY_SERVICE.key())
                .filter(entry -> permissions.canRead(entry.instance().row(), catalog))
                .forEach(entry -> {
                    Instance instance = entry.instance().row();
                    ObjectNode counts = services.withObjectProperty(Keyspace.fold(instance.service()))
                            .withObjectProperty(instance.ref().node().datacenter());
                    counts.put("all", counts.path("all").asInt() + 1)
                            .put("healthy", counts.path("healthy").asInt() + (entry.isHealthy() ? 1 : 0));
                    if (instance.service().equalsIgnoreCase(selected) && instances.size() < ROWS_MAX) {
                        instances.add(describe(instance.ref(), entry.health())
                                .put("address", new Address(entry.address(), instance.port()).toString())
                                .put("tags", String.join(", ", instance.tags())));
                    }
                });
        page.putArray("failing")
                .addAll(Stream.of(Health.CRITICAL, Health.WARNING)
                        .flatMap(status -> catalog.rows(Check.class, Keyspace.BY_STATUS.key(status.label())))
                        .filter(check -> permissions.canRead(check, catalog))
                        .limit(ROWS_MAX)
                        .map(check -> describe(check.ref(), check.status())
                                .put(
                                        "service",
                                        catalog.instance(check.instance())
                                                .map(each -> each.row().service())
                                                .orElse(""))
                                .put("output", check.output().isEmpty() ? check.notes() : check.output()))
                        .toList());
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static ObjectNode describe(Ref ref, Health status) {
        return Json.object()
                .put("id", ref.id())
                .put("node", ref.node().name())
                .put("region", ref.node().datacenter())
                .put("status", status.label());
    }
}
