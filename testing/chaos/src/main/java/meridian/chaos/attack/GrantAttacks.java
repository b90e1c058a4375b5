package meridian.chaos.attack;

import static meridian.chaos.attack.Attacker.RESOURCE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.chaos.base.ChaosFailure;
import meridian.command.ApiCall;
import meridian.flow.FlowApi;
import meridian.server.Json;
import meridian.zookeeper.ZkApi;

/** The attacks that get further with a small grant than without one. */
final class GrantAttacks {

    /** A YAML file of 64 KB whose paths take hundreds of megabytes. */
    private static final String LONG_PATHS =
            "? " + "k".repeat(20_000) + "\n: {" + joined(8_700, i -> Integer.toString(i, 36)) + "}";

    private static final List<String> TEXTS = List.of(LONG_PATHS, "[".repeat(30_000), "a" + "_1".repeat(20_000), "");
    private static final String MANY_VALUES = "[" + "{},".repeat(460_000) + "{}]";

    private GrantAttacks() {}

    static void operations(Target target) {
        JsonNode api = target.api();
        for (Attacker attacker : target.attackers()) {
            api.path("paths")
                    .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> {
                        String route = method.toUpperCase(Locale.ROOT) + " " + path.substring(ApiCall.PREFIX.length());
                        JsonNode schema = api.at(operation
                                .at("/requestBody/content/application~1json/schema/$ref")
                                .asText("#/none")
                                .substring(1));
                        TEXTS.stream()
                                .map(text -> body(schema, text))
                                .distinct()
                                .forEach(body -> target.run(attacker.token(), route, body));
                    }));
            concurrently(24, () -> target.run(attacker.token(), FlowApi.CHECK.route(), MANY_VALUES));
        }
    }

    /** Returns a request that has the text in all its strings, 1 in its numbers, and lacks all other fields. */
    private static String body(JsonNode schema, String text) {
        ObjectNode body = Json.object();
        schema.path("properties").forEachEntry((name, field) -> {
            if (field.path("type").asText().equals("string")) {
                body.put(name, field.has("enum") ? field.at("/enum/0").asText() : text);
            } else if (field.path("type").asText().equals("integer")) {
                body.put(name, 1);
            }
        });
        return body.toString();
    }

    static void waitingOperations(Target target) {
        String watch = "{\"verb\":\"WATCH\",\"path\":\"/" + RESOURCE + "\",\"seen\":-1}";
        concurrently(70, () -> target.run(target.reader().token(), ZkApi.EXECUTE.route(), watch));
    }

    /** Small requests that copy, return or delete far more than a node's heap. */
    static void largeEntries(Target target) throws IOException {
        String prefix = RESOURCE + "/" + target.place().id() + "/";
        String range =
                "\"key\":\"%s\",\"range_end\":\"%s\"".formatted(Texts.base64(prefix), Texts.base64(prefix + "~"));
        IntFunction<String> key = i -> "\"key\":\"" + Texts.base64(prefix + i) + "\"";
        String value = Texts.base64("v".repeat(500_000));
        String login = target.owner().header();
        for (int i = 0; i < 40; i++) {
            require(target, "/v3/kv/put", "{" + key.apply(i) + ",\"value\":\"" + value + "\"}");
        }
        Attack.hold(
                target.client(),
                20,
                Texts.post(
                        "/v3/watch",
                        "{\"create_request\":{" + range + ",\"start_revision\":1,\"prev_kv\":true}}",
                        login));
        require(
                target,
                "/v3/kv/txn",
                transaction(40, i -> "{\"request_put\":{" + key.apply(i) + ",\"ignore_value\":true}}"));
        String reads = transaction(
                5, i -> i == 0 ? "{\"request_put\":{" + key.apply(99) + "}}" : "{\"request_range\":{" + range + "}}");
        concurrently(8, () -> Attack.respond(target.client(), Texts.post("/v3/kv/txn", reads, login)));
        concurrently(8, () -> Attack.respond(target.client(), Texts.post("/v3/kv/range", "{" + range + "}", login)));
        for (int batch = 0; batch < 500; batch++) {
            int first = 100 + 128 * batch;
            require(target, "/v3/kv/txn", transaction(128, i -> "{\"request_put\":{" + key.apply(first + i) + "}}"));
        }
        require(target, "/v3/kv/deleterange", "{" + range + "}");
    }

    private static String transaction(int steps, IntFunction<String> step) {
        return "{\"success\":[" + joined(steps, step) + "]}";
    }

    /** The attack proves nothing unless these requests succeed. They may time out behind those of the other attackers. */
    private static void require(Target target, String path, String body) {
        String response = "";
        for (int attempt = 0; attempt < 5 && !response.startsWith("HTTP/1.1 200"); attempt++) {
            response = Attack.respond(
                    target.client(), Texts.post(path, body, target.owner().header()));
        }
        if (!response.startsWith("HTTP/1.1 200")) {
            throw new ChaosFailure(path + " failed on " + target.place().id() + ": " + response);
        }
    }

    static void registry(Target target) throws IOException {
        for (Attacker attacker : target.attackers()) {
            String login = "X-Consul-Token: " + attacker.token();
            Attack.hold(
                    target.place().port("registry"),
                    200,
                    Texts.get("/v1/health/service/" + RESOURCE + "?index=" + Long.MAX_VALUE, login));
            for (String body : List.of(
                    MANY_VALUES.substring(0, 400_000),
                    "[".repeat(100_000),
                    "{\"Name\":\"" + RESOURCE + "\",\"Tags\":[" + joined(40_000, i -> "\"" + i + "\"") + "]}")) {
                for (String path : List.of("/v1/agent/service/register", "/v1/txn", "/v1/kv/" + RESOURCE)) {
                    Attack.respond(
                            target.place().port("registry"),
                            Texts.post(path, body, login).replaceFirst("POST", "PUT"));
                }
            }
            Attack.respond(
                    target.place().port("registry"),
                    Texts.get("/v1/health/service/" + RESOURCE + "?filter=" + "(".repeat(3_000), login));
        }
    }

    static void messaging(Target target) throws IOException {
        for (Attacker attacker : target.attackers()) {
            String subscriptions = IntStream.range(0, 20_000)
                    .mapToObj(i -> "SUB " + RESOURCE + " " + i + "\r\n")
                    .collect(Collectors.joining());
            Attack.hold(
                    target.place().port("messaging"),
                    4,
                    "CONNECT {\"verbose\":false,\"auth_token\":\"" + attacker.token() + "\"}\r\n" + subscriptions
                            + "PUB " + RESOURCE + " 500000\r\n" + "x".repeat(500_000) + "\r\n");
        }
    }

    private static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    static void concurrently(int times, Runnable request) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, times).forEach(_ -> threads.execute(request));
        }
    }
}
