package meridian.registry.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Hashes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.Probe;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.catalog.Stored;
import meridian.registry.check.CheckConfig;
import meridian.registry.check.CheckRunner;
import meridian.registry.lookup.Topology;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.CatalogCommand.DeleteCheck;
import meridian.registry.write.CatalogCommand.PutCheck;
import meridian.registry.write.Command;
import meridian.server.AdminResponse;
import meridian.server.Json;

/**
 * {@code /v1/agent}: services and checks. Clients may reach another node each time, so an ID that this node does not have
 * also finds the one instance of the region that has this ID and an address of its own.
 */
record AgentEndpoints(Topology topology, CheckConfig config, CheckRunner runner) {
    private static final String CONTENT_HASH = "X-Consul-ContentHash";

    void addTo(Routes routes) {
        routes.get(
                "agent/services",
                call -> Responses.json(Responses.byField(
                        "ID",
                        local(call, call.catalog())
                                .map(each -> ConsulJson.agentService(each.row()))
                                .filter(call.filter()))));
        routes.get("agent/checks", this::checks);
        routes.hashed(
                "agent/service/",
                new Routes.Hashed(
                        "hash", CONTENT_HASH, call -> Keyspace.INSTANCE.key(call.datacenter()), this::service));
        routes.get("agent/health/service/id/", call -> health(call, true));
        routes.get("agent/health/service/name/", call -> health(call, false));
        routes.action("PUT", "agent/service/register", this::registerService);
        routes.action(
                "PUT",
                "agent/service/deregister/",
                call -> find(call, Instance.class, call.name())
                        .thenCompose(found -> call.write(
                                found.<Command>map(each -> new CatalogCommand.DeleteInstance(each.ref())).stream()
                                        .toList(),
                                Responses.EMPTY)));
        routes.action("PUT", "agent/check/register", this::registerCheck);
        routes.action(
                "PUT",
                "agent/check/deregister/",
                call -> find(call, Check.class, call.name())
                        .thenCompose(found -> call.write(
                                found.<Command>map(each -> new DeleteCheck(each.ref())).stream()
                                        .toList(),
                                Responses.EMPTY)));
        Map.of("pass", Health.PASSING, "warn", Health.WARNING, "fail", Health.CRITICAL)
                .forEach((verb, status) -> routes.action(
                        "PUT", "agent/check/" + verb + "/", call -> heartbeat(call, status, call.parameter("note"))));
        routes.action("PUT", "agent/check/update/", call -> {
            Body body = call.body();
            return heartbeat(call, Health.parse(body.text("Status")), body.raw("Output"));
        });
        routes.action("PUT", "agent/maintenance", call -> maintenance(call, new Ref(topology.self(), "")));
        routes.action(
                "PUT",
                "agent/service/maintenance/",
                call -> instance(call, call.name()).thenCompose(instance -> maintenance(call, instance)));
    }

    private Stream<Stored<Instance>> local(Call call, Catalog catalog) {
        return call.readable(catalog, Instance.class, topology.self().key(Keyspace.INSTANCE))
                .filter(each -> !each.row().builtIn());
    }

    private AdminResponse checks(Call call) {
        Catalog catalog = call.catalog();
        return Responses.json(Responses.byField(
                "CheckID",
                call.readable(catalog, Check.class, topology.self().key(Keyspace.CHECK))
                        .filter(check ->
                                !check.row().definition().probe().type().isEmpty())
                        .map(check -> ConsulJson.check(check, catalog))
                        .filter(call.filter())));
    }

    private AdminResponse service(Call call) {
        ObjectNode json = ConsulJson.agentService(findNow(call, Instance.class, call.name())
                .filter(instance -> call.permissions().canReadService(instance.service()))
                .orElseThrow(() -> unknown("service", call.name())));
        String hash = HexFormat.of().formatHex(Hashes.sha256().digest(Json.encode(json)), 0, Long.BYTES);
        return Responses.json(json.put("ContentHash", hash)).with(CONTENT_HASH, hash);
    }

    private AdminResponse health(Call call, boolean byId) {
        Catalog catalog = call.catalog();
        List<ServiceEntry> entries = local(call, catalog)
                .filter(each -> call.name()
                        .equals(byId ? each.row().ref().id() : each.row().service()))
                .map(catalog::entry)
                .toList();
        if (entries.isEmpty()) {
            throw RegistryException.notFound("Service " + call.name() + " not found");
        }
        Health worst = Health.worst(entries.stream().map(ServiceEntry::health));
        int status = switch (worst) {
            case PASSING -> AdminResponse.OK;
            case WARNING -> HttpResponseStatus.TOO_MANY_REQUESTS.code();
            case CRITICAL -> AdminResponse.UNAVAILABLE;
        };
        Iterator<?> json = entries.stream()
                .map(entry -> Map.of(
                        "AggregatedStatus",
                        entry.health().label(),
                        "Service",
                        ConsulJson.agentService(entry.instance().row()),
                        "Checks",
                        entry.checks().stream()
                                .filter(check -> !check.row().ref().id().equals(Check.LIVENESS))
                                .map(check -> ConsulJson.check(check, catalog))
                                .toList()))
                .iterator();
        return call.parameter("format").equals("text")
                ? Responses.text(status, worst.label())
                : Responses.json(status, byId ? json.next() : json);
    }

    /** An instance that registers again through another node keeps its row. */
    private CompletableFuture<AdminResponse> registerService(Call call) {
        Body body = call.body();
        Instance here = Definitions.instance(call.home(), body, "Name");
        Instance instance = findNow(call, Instance.class, here.ref().id())
                .filter(old -> old.address().equals(here.address()) && old.port() == here.port())
                .map(old -> Definitions.instance(old.ref().node(), body, "Name"))
                .orElse(here);
        Ref ref = instance.ref();
        List<Body> definitions = Definitions.checks(body);
        List<Check> checks = new ArrayList<>();
        for (Body each : definitions) {
            String id = "service:" + ref.id() + (definitions.size() > 1 ? ":" + (checks.size() + 1) : "");
            checks.add(Definitions.agentCheck(
                    ref.sibling(each.name("CheckID", id)),
                    each.name("Name", "Service '" + instance.service() + "' check"),
                    ref.id(),
                    each));
        }
        List<Command> commands = new ArrayList<>(List.of(new CatalogCommand.PutInstance(instance)));
        if (call.flag("replace-existing-checks")) {
            call.catalog()
                    .checksOf(ref)
                    .map(old -> old.row().ref())
                    .filter(old -> checks.stream().map(Check::ref).noneMatch(old::equals))
                    .forEach(old -> commands.add(new DeleteCheck(old)));
        }
        return register(call, commands, checks);
    }

    private CompletableFuture<AdminResponse> registerCheck(Call call) {
        Body body = call.body();
        String name = body.requiredName("Name");
        String serviceId = body.name("ServiceID", "");
        return (serviceId.isEmpty()
                        ? CompletableFuture.completedFuture(new Ref(topology.self(), ""))
                        : instance(call, serviceId))
                .thenCompose(owner -> register(
                        call,
                        List.of(),
                        List.of(Definitions.agentCheck(
                                owner.sibling(body.name("ID", body.name("CheckID", name))), name, serviceId, body))));
    }

    private CompletableFuture<AdminResponse> register(Call call, List<Command> first, List<Check> checks) {
        if (checks.stream().anyMatch(check -> check.definition().probe() instanceof Probe.Script)) {
            if (!config.scripts()) {
                throw RegistryException.invalid(CheckConfig.SCRIPTS_DISABLED);
            }
            // Checked here, because only this node knows its owner's secret.
            call.permissions().requireOwner();
        }
        return call.write(
                        Stream.concat(first.stream(), checks.stream().map(check -> new PutCheck(check, true)))
                                .toList(),
                        Responses.EMPTY)
                .thenApply(response -> {
                    checks.forEach(check -> runner.heartbeat(check.ref()));
                    return response;
                });
    }

    private CompletableFuture<AdminResponse> heartbeat(Call call, Health status, String output) {
        return find(call, Check.class, call.name()).thenCompose(found -> {
            Check check = found.orElseThrow(() -> unknown("check", call.name()));
            call.permissions().requireWrite(check, call.catalog());
            if (!(check.definition().probe() instanceof Probe.Ttl)) {
                throw RegistryException.failed("CheckID \"" + call.name() + "\" does not have associated TTL");
            }
            runner.heartbeat(check.ref());
            if (topology.isCutOff()) {
                throw RegistryException.failed("This node is cut off from the cluster: send the heartbeat to another.");
            }
            return check.isChangedBy(status, output)
                    ? call.write(List.of(new CatalogCommand.SetStatus(check.ref(), status, output)), Responses.EMPTY)
                    : CompletableFuture.completedFuture(Responses.EMPTY);
        });
    }

    /** @param of an instance; with an empty ID, its node */
    private static CompletableFuture<AdminResponse> maintenance(Call call, Ref of) {
        if (!Set.of("true", "false", "1", "0").contains(Keyspace.fold(call.parameter("enable")))) {
            throw RegistryException.invalid("Missing value for enable");
        }
        boolean isNode = of.id().isEmpty();
        Ref ref = of.sibling(Check.maintenanceId(of.id()));
        String reason = call.parameter("reason").isEmpty() ? "Maintenance mode is enabled." : call.parameter("reason");
        Check check = new Check(
                ref,
                (isNode ? "Node" : "Service") + " Maintenance Mode",
                of.id(),
                reason,
                CheckDefinition.manual("maintenance"),
                Health.CRITICAL,
                "");
        return call.write(
                List.of(call.flag("enable") ? new PutCheck(check, false) : new DeleteCheck(ref)), Responses.EMPTY);
    }

    private CompletableFuture<Ref> instance(Call call, String id) {
        return find(call, Instance.class, id)
                .thenApply(
                        found -> found.orElseThrow(() -> unknown("service", id)).ref());
    }

    /** It may have been registered through another node a moment ago. */
    private <R extends Row> CompletableFuture<Optional<R>> find(Call call, Class<R> type, String id) {
        Optional<R> found = findNow(call, type, id);
        return found.isPresent()
                ? CompletableFuture.completedFuture(found)
                : call.registry().replica().catchUp().thenApply(_ -> findNow(call, type, id));
    }

    private <R extends Row> Optional<R> findNow(Call call, Class<R> type, String id) {
        Catalog catalog = call.catalog();
        return catalog.get(type, new Ref(call.home(), id).key(type == Check.class ? Keyspace.CHECK : Keyspace.INSTANCE))
                .map(Stored::row)
                .or(() -> {
                    List<R> others = catalog.rows(type, Keyspace.BY_ID.key(call.datacenter(), id))
                            .limit(2)
                            .toList();
                    return others.stream()
                            .filter(row -> others.size() == 1 && hasOwnAddress(row, catalog))
                            .findFirst();
                });
    }

    private static boolean hasOwnAddress(Row row, Catalog catalog) {
        return row instanceof Check check
                ? catalog.instance(check.instance())
                        .filter(each -> hasOwnAddress(each.row(), catalog))
                        .isPresent()
                : row instanceof Instance instance
                        && !instance.address().isEmpty()
                        && catalog.node(instance.ref().node())
                                .filter(node -> node.row().agent())
                                .isPresent();
    }

    private static RegistryException unknown(String what, String id) {
        return RegistryException.notFound("Unknown " + what + " ID \"" + id + "\"");
    }
}
