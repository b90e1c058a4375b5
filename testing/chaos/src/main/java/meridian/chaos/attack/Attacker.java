package meridian.chaos.attack;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.access.Permission;
import meridian.api.TokenApi;
import meridian.command.ApiClient;
import meridian.component.ResourceKinds;
import meridian.main.Components;
import meridian.node.application.ApplicationApi;
import meridian.server.Json;
import meridian.testkit.Await;
import meridian.zookeeper.ZkApi;

/** A user who attacks, with an API token. */
public record Attacker(String name, String token) {
    /** The name of the resources on which attackers have grants. */
    static final String RESOURCE = "mine";

    /**
     * Creates four users: one without permissions, one who may read one resource of every kind, one who may do everything with
     * those resources, and one with the deploy token of an application.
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
                                        kind))),
                createDeployer(api));
    }

    private static Attacker createDeployer(ApiClient api) {
        Duration timeout = Duration.ofMinutes(1);
        var _ = ApplicationApi.APPLY.send(
                api, new ApplicationApi.Apply(DeployAttacks.HEADER, false, false, false), timeout);
        Await.until(
                "the application exists",
                timeout,
                () -> ApplicationApi.RUNS.send(api, RESOURCE, timeout)[0].state() == ApplicationApi.State.SUCCEEDED);
        String user = ApplicationApi.DEPLOYER.send(api, RESOURCE, timeout).user();
        return new Attacker(
                user,
                TokenApi.CREATE
                        .send(api, new TokenApi.NewToken(user, "", 0L), timeout)
                        .secret());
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
