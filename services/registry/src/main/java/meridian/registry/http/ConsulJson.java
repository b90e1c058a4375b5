package meridian.registry.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.KvEntry;
import meridian.registry.catalog.PreparedQuery;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.catalog.Session;
import meridian.registry.catalog.Stored;
import meridian.server.Json;

/** Rows in the form of Consul's responses. */
final class ConsulJson {
    private ConsulJson() {}

    static ObjectNode node(Stored<CatalogNode> stored) {
        CatalogNode node = stored.row();
        ObjectNode json = Json.object()
                .put("ID", node.id())
                .put("Node", node.ref().name())
                .put("Address", node.address())
                .put("Datacenter", node.ref().datacenter());
        // Some clients require the address "wan" unless this is null.
        json.putNull("TaggedAddresses");
        node.taggedAddresses()
                .forEach((tag, address) ->
                        json.withObjectProperty("TaggedAddresses").put(tag, address));
        node.meta().forEach(json.putObject("Meta")::put);
        return withIndexes(json, stored);
    }

    static ObjectNode agentService(Instance instance) {
        ObjectNode json = Json.object().put("ID", instance.ref().id()).put("Service", instance.service());
        instance.tags().forEach(json.putArray("Tags")::add);
        json.put("Address", instance.address()).put("Port", instance.port());
        instance.taggedAddresses()
                .forEach((tag, address) -> json.withObjectProperty("TaggedAddresses")
                        .putObject(tag)
                        .put("Address", address.host())
                        .put("Port", address.port()));
        instance.meta().forEach(json.putObject("Meta")::put);
        json.putObject("Weights")
                .put("Passing", instance.weights().passing())
                .put("Warning", instance.weights().warning());
        return json.put("EnableTagOverride", instance.tagOverride());
    }

    static ObjectNode service(Stored<Instance> stored) {
        return withIndexes(agentService(stored.row()), stored);
    }

    /** The node's fields, and the instance's with a prefix. */
    static ObjectNode catalogService(ServiceEntry entry) {
        ObjectNode json = node(entry.node()).put("ServiceKind", "");
        json.set("NodeMeta", json.remove("Meta"));
        agentService(entry.instance().row())
                .forEachEntry((name, value) -> json.set("Service" + (name.equals("Service") ? "Name" : name), value));
        return withIndexes(json, entry.instance());
    }

    /** Without its definition, whose headers may be secret. */
    static ObjectNode check(Stored<Check> stored, Optional<Stored<Instance>> instance) {
        Check check = stored.row();
        ObjectNode json = Json.object()
                .put("Node", check.ref().node().name())
                .put("CheckID", check.ref().id())
                .put("Name", check.name())
                .put("Status", check.status().label())
                .put("Notes", check.notes())
                .put("Output", check.output())
                .put("ServiceID", check.serviceId())
                .put("ServiceName", instance.map(each -> each.row().service()).orElse(""));
        instance.map(each -> each.row().tags()).orElse(List.of()).forEach(json.putArray("ServiceTags")::add);
        json.put("Type", check.definition().probe().type()).putObject("Definition");
        return withIndexes(json, stored);
    }

    static ObjectNode check(Stored<Check> stored, Catalog catalog) {
        return check(stored, catalog.instance(stored.row().instance()));
    }

    static ObjectNode entry(ServiceEntry entry) {
        ObjectNode json = Json.object();
        json.set("Node", node(entry.node()));
        json.set("Service", service(entry.instance()));
        json.putArray("Checks")
                .addAll(entry.checks().stream()
                        .map(check -> check(
                                check,
                                Optional.of(entry.instance())
                                        .filter(_ -> !check.row().serviceId().isEmpty())))
                        .toList());
        return json;
    }

    static ObjectNode kv(Stored<KvEntry> stored, String base64) {
        KvEntry entry = stored.row();
        ObjectNode json = Json.object()
                .put("LockIndex", entry.lockIndex())
                .put("Key", entry.key())
                .put("Flags", new BigInteger(Long.toUnsignedString(entry.flags())))
                .put("Value", base64.isEmpty() ? null : base64);
        return withIndexes(entry.session().isEmpty() ? json : json.put("Session", entry.session()), stored);
    }

    static ObjectNode session(Stored<Session> stored) {
        Session session = stored.row();
        ObjectNode json = Json.object()
                .put("ID", session.id())
                .put("Name", session.name())
                .put("Node", session.node().name())
                .put("LockDelay", TimeUnit.MILLISECONDS.toNanos(session.lockDelayMillis()))
                .put("Behavior", session.deletesKeys() ? "delete" : "release")
                .put("TTL", session.ttl());
        session.nodeChecks().forEach(json.putArray("NodeChecks")::add);
        json.putArray("ServiceChecks")
                .addAll(session.serviceChecks().stream()
                        .map(id -> Json.object().put("ID", id))
                        .toList());
        return withIndexes(json, stored);
    }

    static ObjectNode query(Stored<PreparedQuery> stored) {
        PreparedQuery query = stored.row();
        ObjectNode json = Json.object()
                .put("ID", query.id())
                .put("Name", query.name())
                .put("Session", "")
                .put("Token", "");
        json.putObject("Template")
                .put("Type", query.template() ? "name_prefix_match" : "")
                .put("Regexp", "")
                .put("RemoveEmptyTags", query.template());
        ObjectNode service = json.putObject("Service")
                .put("Service", query.service())
                .put("OnlyPassing", query.selection().onlyPassing())
                .put("Near", query.near())
                .put("Connect", false);
        query.failover()
                .datacenters()
                .forEach(service.putObject("Failover")
                        .put("NearestN", query.failover().nearest())
                        .putArray("Datacenters")::add);
        query.selection().ignoredChecks().forEach(service.putArray("IgnoreCheckIDs")::add);
        query.selection().tags().forEach(service.putArray("Tags")::add);
        query.selection().nodeMeta().forEach(service.putObject("NodeMeta")::put);
        query.selection().serviceMeta().forEach(service.putObject("ServiceMeta")::put);
        json.putObject("DNS").put("TTL", query.dnsTtl());
        return withIndexes(json, stored);
    }

    private static ObjectNode withIndexes(ObjectNode json, Stored<?> stored) {
        return json.put("CreateIndex", stored.createIndex()).put("ModifyIndex", stored.modifyIndex());
    }
}
