package meridian.registry.http;

import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.PreparedQuery;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;
import meridian.registry.lookup.Lookups;
import meridian.registry.write.QueryCommand;
import meridian.server.AdminResponse;

/** {@code /v1/query}: prepared queries. */
final class QueryEndpoints {
    /** Each DNS query compares them with every instance. */
    private static final int CRITERIA_MAX = 8;

    private QueryEndpoints() {}

    static void addTo(Routes routes) {
        routes.linearizable(
                "query",
                _ -> Keyspace.QUERY.key(),
                (call, catalog) -> Responses.array(call.readable(catalog, PreparedQuery.class, Keyspace.QUERY.key())
                        .map(ConsulJson::query)));
        routes.action("POST", "query", call -> {
            String id = call.registry().newId();
            return call.write(
                    List.of(new QueryCommand.PutQuery(parse(id, call.body()), true)), Responses.json(Map.of("ID", id)));
        });
        routes.action(
                "PUT",
                "query/",
                call -> call.write(
                        List.of(new QueryCommand.PutQuery(parse(call.name(), call.body()), false)), Responses.EMPTY));
        routes.action(
                "DELETE",
                "query/",
                call -> call.write(List.of(new QueryCommand.DeleteQuery(call.name())), Responses.EMPTY));
        routes.action("GET", "query/", call -> {
            boolean barrier = Reads.needsBarrier(call, !call.name().contains("/"));
            return Reads.snapshot(call, barrier)
                    .thenApplyAsync(
                            snapshot -> Reads.withHeaders(
                                    get(call),
                                    snapshot.index(),
                                    barrier,
                                    call.registry().topology()),
                            call.executor());
        });
    }

    private static AdminResponse get(Call call) {
        String[] parts = call.name().split("/", 2);
        Stored<PreparedQuery> query = (parts.length == 1
                        ? call.catalog().get(PreparedQuery.class, Keyspace.QUERY.key(parts[0]))
                        : call.registry().lookups().query(parts[0]))
                .filter(found -> call.permissions().canReadService(found.row().service()))
                .orElseThrow(() -> RegistryException.notFound("Query not found"));
        return switch (parts.length == 1 ? "" : parts[1]) {
            case "" -> Responses.json(List.of(ConsulJson.query(query)));
            case "explain" -> Responses.json(Map.of("Query", ConsulJson.query(query)));
            case "execute" -> execute(call, query.row());
            default -> throw RegistryException.notFound("A query has the paths execute and explain.");
        };
    }

    private static AdminResponse execute(Call call, PreparedQuery query) {
        Lookups.QueryResult result = call.registry()
                .lookups()
                .execute(query, call.datacenter(), call.has("near") ? call.parameter("near") : query.near());
        long limit = call.unsigned("limit") > 0 ? call.unsigned("limit") : Long.MAX_VALUE;
        return Responses.json(Map.of(
                "Service",
                query.service(),
                "Nodes",
                result.entries().stream().limit(limit).map(ConsulJson::entry).iterator(),
                "DNS",
                Map.of("TTL", query.dnsTtl()),
                "Datacenter",
                result.datacenter(),
                "Failovers",
                result.failovers()));
    }

    private static PreparedQuery parse(String id, Body body) {
        Body service = body.object("Service");
        Body template = body.object("Template");
        Body failover = service.object("Failover");
        if (!(body.text("Session") + body.text("Token") + template.text("Regexp")).isEmpty()
                || service.flag("Connect")
                || !failover.objects("Targets").isEmpty()
                || service.text("Near").equals("_ip")) {
            throw RegistryException.unsupported("Session, Token, Regexp, Targets, Connect and _ip in prepared queries");
        }
        Body.expect(
                Set.of("", "name_prefix_match").contains(template.text("Type")), "Template.Type", "name_prefix_match");
        Body dns = body.object("DNS");
        Body.expect(dns.duration("TTL").toDays() < 1, "DNS.TTL", "less than a day");
        for (String field : List.of("Tags", "IgnoreCheckIDs")) {
            Body.expect(service.texts(field).size() <= CRITERIA_MAX, field, "at most " + CRITERIA_MAX + " values");
            service.texts(field).forEach(each -> Body.printable(field, each, Body.NAME_MAX));
        }
        return new PreparedQuery(
                id,
                body.name("Name", ""),
                !template.text("Type").isEmpty(),
                service.requiredName("Service"),
                new PreparedQuery.Selection(
                        service.flag("OnlyPassing"),
                        service.texts("IgnoreCheckIDs"),
                        service.texts("Tags"),
                        service.textsByName("NodeMeta"),
                        service.textsByName("ServiceMeta")),
                new PreparedQuery.Failover(failover.small("NearestN"), failover.texts("Datacenters")),
                service.name("Near", ""),
                dns.name("TTL", ""));
    }
}
