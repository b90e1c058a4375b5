package meridian.registry.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.catalog.Stored;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.Command;
import meridian.server.AdminResponse;

/** {@code /v1/catalog} and {@code /v1/health}. */
final class CatalogEndpoints {
    private CatalogEndpoints() {}

    static void addTo(Routes routes) {
        Function<Call, Bytes> service = CatalogEndpoints::service;
        Function<Call, Bytes> nodes = call -> Keyspace.NODE.key(call.datacenter());
        Function<Call, Bytes> instances = call -> Keyspace.INSTANCE.key(call.datacenter());
        Function<Call, Bytes> checks = call -> Keyspace.CHECK.key(call.datacenter());
        routes.action("PUT", "catalog/register", CatalogEndpoints::register);
        routes.action("PUT", "catalog/deregister", CatalogEndpoints::deregister);
        routes.lookup(
                "catalog/nodes",
                nodes,
                (call, catalog) -> Responses.array(call.byNode(
                                catalog,
                                call.readable(catalog, CatalogNode.class, nodes.apply(call)),
                                node -> node.row().ref())
                        .map(ConsulJson::node)
                        .filter(call.filter())));
        routes.lookup("catalog/services", instances, CatalogEndpoints::services);
        routes.lookup(
                "catalog/service/",
                service,
                (call, catalog) -> Responses.array(
                        entries(call, catalog).map(ConsulJson::catalogService).filter(call.filter())));
        routes.lookup(
                "catalog/node/",
                instances,
                (call, catalog) -> node(call, catalog, services -> Responses.byField("ID", services)));
        routes.lookup("catalog/node-services/", instances, (call, catalog) -> node(call, catalog, Stream::iterator));
        routes.lookup(
                "health/service/",
                service,
                (call, catalog) -> Responses.array(entries(call, catalog)
                        .filter(entry -> entry.health() == Health.PASSING || !call.flag("passing"))
                        .map(ConsulJson::entry)
                        .filter(call.filter())));
        routes.lookup(
                "health/checks/",
                service,
                (call, catalog) -> checks(
                        call,
                        catalog,
                        call.readable(catalog, Instance.class, service.apply(call))
                                .flatMap(instance ->
                                        catalog.checksOf(instance.row().ref()))));
        routes.lookup(
                "health/node/",
                checks,
                (call, catalog) -> checks(
                        call,
                        catalog,
                        call.readable(catalog, Check.class, call.node().key(Keyspace.CHECK))));
        routes.lookup(
                "health/state/",
                checks,
                (call, catalog) -> checks(
                        call,
                        catalog,
                        call.readable(catalog, Check.class, checks.apply(call))
                                .filter(check -> call.name().equals("any")
                                        || check.row().status().label().equals(call.name()))));
    }

    /** {@code dc=*} is an extension, with which one blocking query covers all regions. */
    private static Bytes service(Call call) {
        return call.parameter("dc").equals("*")
                ? Instance.serviceKey(call.name())
                : Instance.serviceKey(call.name(), call.datacenter());
    }

    private static Stream<Stored<Instance>> instances(Call call, Catalog catalog, Bytes prefix) {
        return call.byNode(
                catalog,
                call.readable(catalog, Instance.class, prefix).filter(each -> catalog.isListed(each.row())),
                each -> each.row().ref().node());
    }

    private static Stream<ServiceEntry> entries(Call call, Catalog catalog) {
        if (call.name().isEmpty()) {
            throw RegistryException.invalid("Missing service name");
        }
        return instances(call, catalog, service(call))
                .filter(each -> call.all("tag").stream()
                        .allMatch(tag -> tag.isEmpty() || each.row().hasTag(tag)))
                .map(catalog::entry);
    }

    private static AdminResponse services(Call call, Catalog catalog) {
        Predicate<JsonNode> filter = call.filter();
        Map<String, Set<String>> tags = new TreeMap<>();
        instances(call, catalog, Keyspace.INSTANCE.key(call.datacenter()))
                .filter(each -> !call.has("filter") || filter.test(ConsulJson.catalogService(catalog.entry(each))))
                .forEach(each -> tags.computeIfAbsent(each.row().service(), _ -> new TreeSet<>())
                        .addAll(each.row().tags()));
        return Responses.json(tags);
    }

    private static AdminResponse node(Call call, Catalog catalog, Function<Stream<ObjectNode>, Object> collect) {
        return Responses.json(call.readable(
                        catalog, CatalogNode.class, call.node().key(Keyspace.NODE))
                .findFirst()
                .<Object>map(node -> Map.of(
                        "Node",
                        ConsulJson.node(node),
                        "Services",
                        collect.apply(call.readable(
                                        catalog, Instance.class, call.node().key(Keyspace.INSTANCE))
                                .map(ConsulJson::service)
                                .filter(call.filter()))))
                .orElse(NullNode.getInstance()));
    }

    private static AdminResponse checks(Call call, Catalog catalog, Stream<Stored<Check>> checks) {
        return Responses.array(
                call.byNode(catalog, checks, check -> check.row().ref().node())
                        .map(check -> ConsulJson.check(check, catalog))
                        .filter(call.filter()));
    }

    private static CompletableFuture<AdminResponse> register(Call call) {
        Body body = call.body();
        CatalogNode node = Definitions.node(datacenter(call, body), body, "NodeMeta");
        boolean isMember =
                call.catalog().node(node.ref()).filter(old -> old.row().agent()).isPresent();
        List<Command> commands =
                new ArrayList<>(List.of(new CatalogCommand.PutNode(node, !isMember && !body.flag("SkipNodeUpdate"))));
        if (body.has("Service")) {
            commands.add(new CatalogCommand.PutInstance(
                    Definitions.instance(node.ref(), body.object("Service"), "Service")));
        }
        Definitions.checks(body)
                .forEach(check ->
                        commands.add(new CatalogCommand.PutCheck(Definitions.catalogCheck(node.ref(), check), false)));
        return call.write(commands, Responses.json(true));
    }

    private static CompletableFuture<AdminResponse> deregister(Call call) {
        Body body = call.body();
        NodeRef node = new NodeRef(datacenter(call, body), body.requiredName("Node"));
        Ref service = new Ref(node, body.name("ServiceID", ""));
        Ref check = new Ref(node, body.name("CheckID", ""));
        Command command = !service.id().isEmpty()
                ? new CatalogCommand.DeleteInstance(service)
                : !check.id().isEmpty() ? new CatalogCommand.DeleteCheck(check) : new CatalogCommand.DeleteNode(node);
        return call.write(List.of(command), Responses.json(true));
    }

    private static String datacenter(Call call, Body body) {
        return call.datacenter(body.name("Datacenter", call.parameter("dc")));
    }
}
