package meridian.registry.http;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.KvEntry;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;
import meridian.registry.write.KvCommand;
import meridian.registry.write.KvCommand.Verb;
import meridian.server.AdminResponse;

/** {@code /v1/kv}. */
final class KvEndpoints {
    static final int KEY_BYTES_MAX = 512;

    private static final AdminResponse NOT_FOUND = Responses.text(AdminResponse.NOT_FOUND, "");

    private KvEndpoints() {}

    static void addTo(Routes routes) {
        routes.linearizable("kv/", KvEndpoints::range, KvEndpoints::get);
        routes.action(
                "PUT",
                "kv/",
                call -> write(call, Verb.SET, Map.of("cas", Verb.CAS, "acquire", Verb.LOCK, "release", Verb.UNLOCK)));
        routes.action(
                "DELETE",
                "kv/",
                call -> write(call, Verb.DELETE, Map.of("cas", Verb.DELETE_CAS, "recurse", Verb.DELETE_TREE)));
    }

    /** Consul redirects a path with a double slash. */
    private static String key(Call call) {
        return call.name().replaceFirst("^/+", "");
    }

    private static Bytes range(Call call) {
        if (call.has("recurse") || call.has("keys")) {
            return Keyspace.KV.prefix(call.datacenter(), key(call));
        }
        if (key(call).isEmpty()) {
            throw RegistryException.invalid("Missing key name");
        }
        call.permissions().require(Permissions.KEY, Permission.Action.READ, key(call));
        return Keyspace.KV.key(call.datacenter(), key(call));
    }

    private static AdminResponse get(Call call, Catalog catalog) {
        List<Stored<KvEntry>> entries =
                call.readable(catalog, KvEntry.class, range(call)).toList();
        if (entries.isEmpty()) {
            return call.has("keys") && key(call).isEmpty() ? Responses.json(List.of()) : NOT_FOUND;
        }
        if (call.has("keys")) {
            int prefixLength = key(call).length();
            return Responses.array(entries.stream()
                    .map(entry -> upTo(call.parameter("separator"), entry.row().key(), prefixLength))
                    .distinct());
        }
        if (call.has("raw") && !call.has("recurse")) {
            return new AdminResponse(
                    AdminResponse.OK,
                    "text/plain",
                    Bytes.wrap(Base64.getDecoder().decode(value(entries.getFirst(), catalog))));
        }
        return Responses.array(entries.stream().map(entry -> ConsulJson.kv(entry, value(entry, catalog))));
    }

    private static String upTo(String separator, String key, int from) {
        int at = separator.isEmpty() ? -1 : key.indexOf(separator, from);
        return at < 0 ? key : key.substring(0, at + separator.length());
    }

    private static String value(Stored<KvEntry> entry, Catalog catalog) {
        return catalog.get(KvEntry.Value.class, entry.row().valueKey())
                .orElseThrow()
                .row()
                .base64();
    }

    private static CompletableFuture<AdminResponse> write(Call call, Verb plain, Map<String, Verb> byParameter) {
        List<Verb> verbs = byParameter.entrySet().stream()
                .filter(each -> call.has(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        if (verbs.size() > 1) {
            throw RegistryException.invalid("Conflicting flags: use only one of "
                    + String.join(", ", new TreeSet<>(byParameter.keySet())) + ".");
        }
        return call.write(List.of(new KvCommand(
                        verbs.isEmpty() ? plain : verbs.getFirst(),
                        call.datacenter(),
                        key(call),
                        Base64.getEncoder().encodeToString(call.content().array()),
                        call.unsigned("flags"),
                        call.unsigned("cas"),
                        call.parameter("acquire") + call.parameter("release"))))
                .thenApply(result -> Responses.json(result.succeeded()));
    }
}
