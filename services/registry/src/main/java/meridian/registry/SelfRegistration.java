package meridian.registry;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.NodeLocality;
import meridian.component.NodeReport;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.Row;
import meridian.registry.replica.Replica;
import meridian.registry.replica.WriteResult;
import meridian.registry.replica.Writer;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.Command;

/** Keeps this member and its client ports in the catalog. It writes only what differs. */
record SelfRegistration(NodeContext node, Replica replica, Writer writer, boolean ownEndpoints) {
    static final Duration INTERVAL = Duration.ofSeconds(2);

    CompletableFuture<?> run() {
        NodeRef self = NodeRef.of(node.cluster().self());
        NodeLocality locality = node.locality();
        String id = UUID.nameUUIDFromBytes(Bytes.utf8(node.locality().cluster() + "/" + self.name())
                        .array())
                .toString();
        CatalogNode member = new CatalogNode(
                self,
                id,
                locality.host(),
                Map.of("lan", locality.host(), "wan", locality.host()),
                Map.of("zone", locality.zone()),
                true);
        Map<Row, Command> wanted = new LinkedHashMap<>(Map.of(member, new CatalogCommand.PutNode(member, true)));
        want(Check.liveness(self, Health.PASSING, "Agent alive and reachable"), wanted);
        NodeReport report = node.report();
        JsonNode status = report.status();
        Catalog catalog = replica.catalog();
        List<Command> commands = new ArrayList<>();
        for (Component<?> component : report.components()) {
            component.protocol().map(ClientProtocol::name).ifPresent(protocol -> {
                Ref ref = new Ref(self, "meridian-" + protocol);
                Optional<Address> address = NodeReport.ports(List.of(component), status).stream()
                        .filter(_ -> ownEndpoints)
                        .map(port -> Address.parse(port.listen(), 0))
                        .findFirst();
                Optional<ComponentStatus> state =
                        Optional.ofNullable(ComponentStatus.allOf(status).get(component.name()));
                if (address.isPresent()) {
                    want(
                            ref,
                            protocol,
                            address.get(),
                            state.filter(each -> each.state() == ComponentStatus.State.FAILED)
                                    .isPresent(),
                            wanted);
                } else if ((state.isPresent() || !ownEndpoints)
                        && catalog.instance(ref).isPresent()) {
                    commands.add(new CatalogCommand.DeleteInstance(ref));
                }
            });
        }
        wanted.keySet()
                .removeIf(row -> catalog.get(Row.class, row.primaryKey())
                        .filter(old -> old.row().equals(row))
                        .isPresent());
        commands.addAll(wanted.values());
        return commands.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : writer.write(Caller.NODE, commands).thenApply(WriteResult::orThrow);
    }

    private static void want(Ref ref, String service, Address address, boolean failed, Map<Row, Command> wanted) {
        Instance instance = new Instance(
                ref,
                service,
                address.isWildcard() ? "" : address.host(),
                address.port(),
                List.of("meridian"),
                Map.of(),
                Map.of(),
                Instance.Weights.DEFAULT,
                false,
                true);
        wanted.put(instance, new CatalogCommand.PutInstance(instance));
        want(
                new Check(
                        ref.sibling("service:" + ref.id()),
                        "Component status",
                        ref.id(),
                        "",
                        CheckDefinition.manual(""),
                        failed ? Health.CRITICAL : Health.PASSING,
                        failed ? "The component has failed; see meridian status" : ""),
                wanted);
    }

    private static void want(Check check, Map<Row, Command> wanted) {
        wanted.put(check, new CatalogCommand.PutCheck(check, false));
    }
}
