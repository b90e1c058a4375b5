package meridian.registry.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.KvEntry;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;
import meridian.registry.replica.WriteResult;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.Command;
import meridian.registry.write.KvCommand;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.config.Kind;

/** {@code /v1/txn}: operations on keys, nodes, services and checks in one write. */
final class TxnEndpoint {
    private TxnEndpoint() {}

    static void addTo(Routes routes) {
        routes.action("PUT", "txn", call -> {
            List<Command> commands = new ArrayList<>();
            List<Integer> operationOfStep = new ArrayList<>();
            List<Body> operations = Body.parseList(call.content());
            for (int i = 0; i < operations.size(); i++) {
                commands.addAll(parse(call.datacenter(), operations.get(i)));
                operationOfStep.addAll(Collections.nCopies(commands.size() - operationOfStep.size(), i));
            }
            return call.write(commands)
                    .thenApplyAsync(
                            result -> Reads.withHeaders(
                                    result.errors().isEmpty()
                                            ? results(result, call.catalog())
                                            : errors(result, operationOfStep),
                                    result.index(),
                                    true,
                                    call.registry().topology()),
                            call.executor());
        });
    }

    private static List<Command> parse(String datacenter, Body operation) {
        if (operation.has("KV")) {
            return List.of(kv(datacenter, operation.object("KV")));
        }
        String type = Stream.of("Node", "Service", "Check")
                .filter(operation::has)
                .findFirst()
                .orElseThrow(() ->
                        RegistryException.invalid("Each operation must have one of KV, Node, Service and Check."));
        Body outer = operation.object(type);
        Body row = outer.object(type);
        NodeRef node = new NodeRef(datacenter, (type.equals("Service") ? outer : row).requiredName("Node"));
        return switch (type) {
            case "Node" ->
                steps(
                        outer,
                        row,
                        node.key(Keyspace.NODE),
                        () -> new CatalogCommand.PutNode(Definitions.node(datacenter, row, "Meta"), true),
                        new CatalogCommand.DeleteNode(node));
            case "Service" -> {
                Ref ref = new Ref(node, row.name("ID", row.name("Service", "")));
                yield steps(
                        outer,
                        row,
                        ref.key(Keyspace.INSTANCE),
                        () -> new CatalogCommand.PutInstance(Definitions.instance(node, row, "Service")),
                        new CatalogCommand.DeleteInstance(ref));
            }
            default -> {
                Check check = Definitions.catalogCheck(node, row);
                yield steps(
                        outer,
                        row,
                        check.primaryKey(),
                        () -> new CatalogCommand.PutCheck(check, false),
                        new CatalogCommand.DeleteCheck(check.ref()));
            }
        };
    }

    private static List<Command> steps(
            Body operation, Body row, Bytes primaryKey, Supplier<Command> put, Command delete) {
        String key = primaryKey.toUtf8();
        return switch (operation.text("Verb")) {
            case "get" -> List.of(new Command.Get(key, true));
            case "set" -> List.of(put.get(), new Command.Get(key, false));
            case "cas" ->
                List.of(new Command.IfIndex(key, row.unsigned("ModifyIndex"), put.get()), new Command.Get(key, false));
            case "delete" -> List.of(delete);
            case "delete-cas" -> List.of(new Command.IfIndex(key, row.unsigned("ModifyIndex"), delete));
            default -> throw RegistryException.invalid("Verb must be one of get, set, cas, delete and delete-cas.");
        };
    }

    private static Command kv(String datacenter, Body body) {
        Kind<KvCommand.Verb> verbs = Kind.oneOf(KvCommand.Verb.class);
        try {
            return new KvCommand(
                    verbs.parser().apply(body.text("Verb")),
                    datacenter,
                    Body.printable("Key", body.text("Key"), KvEndpoints.KEY_BYTES_MAX),
                    Base64.getEncoder().encodeToString(Base64.getDecoder().decode(body.raw("Value"))),
                    body.unsigned("Flags"),
                    body.unsigned("Index"),
                    body.name("Session", ""));
        } catch (IllegalArgumentException _) {
            throw RegistryException.invalid("Value must be Base64, and Verb " + verbs.expects() + ".");
        }
    }

    /** A key is followed by its value if that was requested. */
    private static AdminResponse results(WriteResult result, Catalog catalog) {
        ArrayNode results = Json.array();
        for (Stored<?> row : result.rows()) {
            row.as(KvEntry.class).ifPresent(entry -> results.addObject().set("KV", ConsulJson.kv(entry, "")));
            row.as(KvEntry.Value.class)
                    .map(value -> value.row().base64())
                    .filter(value -> !value.isEmpty())
                    .ifPresent(value -> results.path(results.size() - 1)
                            .withObjectProperty("KV")
                            .put("Value", value));
            row.as(CatalogNode.class).ifPresent(node -> results.addObject().set("Node", ConsulJson.node(node)));
            row.as(Instance.class)
                    .ifPresent(instance -> results.addObject().set("Service", ConsulJson.service(instance)));
            row.as(Check.class).ifPresent(check -> results.addObject().set("Check", ConsulJson.check(check, catalog)));
        }
        return Responses.json(Json.object().putNull("Errors").set("Results", results));
    }

    private static AdminResponse errors(WriteResult result, List<Integer> operationOfStep) {
        ObjectNode json = Json.object().putNull("Results");
        for (WriteResult.StepError error : result.errors()) {
            if (error.step() < 0 || error.status() == AdminResponse.FORBIDDEN) {
                return Responses.text(error.status(), error.message());
            }
            json.withArrayProperty("Errors")
                    .addObject()
                    .put("OpIndex", operationOfStep.get(error.step()))
                    .put("What", error.message());
        }
        return Responses.json(AdminResponse.CONFLICT, json);
    }
}
