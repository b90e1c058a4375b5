package meridian.chaos.attack;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.access.Permission;
import meridian.command.ApiClient;
import meridian.component.ResourceKinds;
import meridian.component.api.TokenApi;
import meridian.main.Components;
import meridian.server.Json;
import meridian.zookeeper.ZkApi;

/** A user who attacks, with an API token. */
public record Attacker(String name, String token) {
    /** The name of the resources on which attackers have grants. */
    static final String RESOURCE = "mine";

    /**
     * Creates three users: one without permissions, one who may read one resource of every kind, and one who may do everything with
     * those resources.
     */
    public static List<Attacker> createAll(ApiClient api) {
        List<String> kinds = ResourceKinds.of(Components.ALL.stream()).kinds();
        return List.of(
                create(api, "guest", Stream.of()),
                create(api, "reader", kinds.stream().map(kind -> grant("read", kind))),
                create(
                        api,
                        "owner",
                        kinds.stream()
                                .map(kind -> grant(
                                        kind.equals(Permission.KEYS) || kind.endsWith(":") ? "readwrite" : "admin",
                                        kind))));
    }

    private static Attacker create(ApiClient api, String name, Stream<Map<String, Object>> grants) {
        Duration timeout = Duration.ofSeconds(30);
        api.send("PUT", "roles/" + name, Json.tree(Map.of("grants", grants.toList())), Map.of(), timeout);
        api.send(
                "PUT",
                "users/" + name,
                Json.tree(Map.of("roles", List.of(name), "password", "a long password")),
                Map.of(),
                timeout);
        return new Attacker(
                name,
                TokenApi.CREATE
                        .send(api, new TokenApi.NewToken(name, "", 0L), timeout)
                        .secret());
    }

    /** Keys are granted by prefix, since one key is too little to attack with. */
    private static Map<String, Object> grant(String action, String kind) {
        return Map.of(
                "action",
                action,
                "on",
                kind.endsWith(":") ? kind + RESOURCE : kind,
                "resource",
                kind.equals(ZkApi.KIND) ? "/" + RESOURCE : RESOURCE,
                "prefix",
                kind.equals(Permission.KEYS));
    }

    String respLogin() {
        return Texts.resp("AUTH", name, token);
    }

    String header() {
        return "Authorization: " + token;
    }
}
