package meridian.registry.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Ticker;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Stored;
import meridian.registry.lookup.Registry;
import meridian.registry.replica.WriteResult;
import meridian.registry.write.Command;
import meridian.server.AdminResponse;

/**
 * An authenticated request.
 *
 * @param name the rest of the path after the route's, such as a key or the name of a service
 */
record Call(
        Registry registry,
        Caller caller,
        String path,
        String name,
        Map<String, List<String>> parameters,
        Bytes content,
        Executor executor) {
    private static final Duration FILTER_TIME_MAX = Duration.ofSeconds(2);

    /** As they are now, which may be long after a blocking query began. */
    Permissions permissions() {
        return Permissions.of(caller, registry.node().access());
    }

    Catalog catalog() {
        return registry.replica().catalog();
    }

    String datacenter() {
        return datacenter(parameter("dc"));
    }

    /** @param requested empty for this node's */
    String datacenter(String requested) {
        return requested.isEmpty()
                ? registry.topology().self().datacenter()
                : registry.topology()
                        .region(requested)
                        .or(() -> Optional.of(requested).filter(catalog().datacenters()::contains))
                        .orElseThrow(() -> RegistryException.failed("No path to datacenter"));
    }

    /** This node, or with the parameter {@code dc} a member of that region, if possible a live one. */
    NodeRef home() {
        Stream<NodeRef> members = registry.topology().members().stream()
                .sorted(Comparator.comparing(member -> !member.isAlive()))
                .map(member -> NodeRef.of(member.site()));
        return Stream.concat(Stream.of(registry.topology().self()), members)
                .filter(node -> node.datacenter().equals(datacenter()))
                .findFirst()
                .orElseThrow(
                        () -> RegistryException.failed("This datacenter has no member: use the catalog's endpoints."));
    }

    /** The node that the path names. */
    NodeRef node() {
        return new NodeRef(datacenter(), name);
    }

    boolean has(String parameter) {
        return parameters.containsKey(parameter);
    }

    /** Given without a value, or with one that is not false. */
    boolean flag(String parameter) {
        return has(parameter) && !Set.of("false", "0").contains(Keyspace.fold(parameter(parameter)));
    }

    List<String> all(String parameter) {
        return parameters.getOrDefault(parameter, List.of());
    }

    /** Empty if it is missing. */
    String parameter(String parameter) {
        return has(parameter) ? all(parameter).getFirst() : "";
    }

    long unsigned(String parameter) {
        try {
            return parameter(parameter).isEmpty() ? 0 : Long.parseUnsignedLong(parameter(parameter));
        } catch (NumberFormatException _) {
            throw RegistryException.invalid("Invalid " + parameter + ": expected an unsigned integer.");
        }
    }

    Body body() {
        return Body.parse(content);
    }

    Predicate<JsonNode> filter() {
        return Filter.parse(parameter("filter"), filterDeadline());
    }

    /** Returns a check that throws once filtering has taken too long. */
    Runnable filterDeadline() {
        Ticker ticker = registry.node().environment().ticker();
        long start = ticker.nanos();
        return () -> {
            if (ticker.since(start).compareTo(FILTER_TIME_MAX) > 0) {
                throw RegistryException.overloaded("The filter took more than " + FILTER_TIME_MAX.toSeconds() + " s.");
            }
        };
    }

    /** The rows with this prefix that the caller may read. */
    <R extends Row> Stream<Stored<R>> readable(Catalog catalog, Class<R> type, Bytes prefix) {
        Permissions permissions = permissions();
        return catalog.scan(type, prefix).filter(each -> permissions.canRead(each.row(), catalog));
    }

    /** Applies the parameters {@code node-meta} and {@code near}. */
    <T> Stream<T> byNode(Catalog catalog, Stream<T> items, Function<T, NodeRef> nodeOf) {
        Stream<T> matching = items.filter(item -> all("node-meta").stream()
                .map(pair -> pair.split(":", 2))
                .allMatch(pair -> catalog.node(nodeOf.apply(item))
                        .map(node -> node.row().meta().get(pair[0]))
                        .equals(Optional.of(pair.length > 1 ? pair[1] : ""))));
        return has("near")
                ? matching.sorted(
                        Comparator.comparing(nodeOf, registry.topology().byDistanceFrom(parameter("near"))))
                : matching;
    }

    CompletableFuture<WriteResult> write(List<Command> commands) {
        return registry.writer().write(caller, commands);
    }

    /** Responds with this, or with the write's first error. */
    CompletableFuture<AdminResponse> write(List<Command> commands, AdminResponse success) {
        return write(commands).thenApply(WriteResult::orThrow).thenApply(_ -> success);
    }
}
