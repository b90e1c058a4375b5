package meridian.edge.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.base.Formats;
import meridian.command.ApiCall;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.edge.CacheOperations;
import meridian.server.HttpCall;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the cache: of all nodes of a cluster, or of a standalone gateway. */
abstract class CacheCommand extends ClusterCommand implements Runnable {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(30);

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "The admin listener of a standalone gateway, instead of a cluster.")
    private @Nullable String admin;

    @Mixin
    final Output output = new Output(screen);

    /** @param direct the request to an admin listener, from its URL */
    final <Q> JsonNode run(ApiCall<Q, ?> call, Q request, Function<String, HttpCall> direct) {
        if (admin == null) {
            return remote.with(connection -> Json.tree(call.send(connection, request)));
        }
        try {
            HttpCall.Response response = direct.apply("http://" + admin)
                    .bearer(context.passwords().token())
                    .open(Optional.empty());
            JsonNode body = Json.read(response.bytes());
            if (!response.isSuccess()) {
                throw new Failure(body.path("message").asText());
            }
            return body;
        } catch (IOException | IllegalArgumentException e) {
            throw new Failure(
                    "No gateway responds at " + admin + ". Does one run, with admin: \"" + admin
                            + "\" in its configuration?",
                    e);
        }
    }

    private static String name(JsonNode node) {
        return node.path("node").asText().isEmpty()
                ? "gateway"
                : node.path("node").asText() + " (" + node.path("region").asText() + ")";
    }

    @Command(
            description = "Removes stored responses from the caches of all regions.",
            footer = {
                "",
                "Returns when every node has applied the purge. Otherwise it names those that have not, and fails.",
                "A URL matches every scheme, port and variant.",
                "",
                "Examples:",
                "  meridian edge purge https://example.org/products/17",
                "  meridian edge purge --tag product-17 --soft",
                "  meridian edge purge --prefix example.org/images/"
            })
    static final class Purge extends CacheCommand {
        @Parameters(paramLabel = "URL", description = "URLs to purge; one that ends with * is a prefix.")
        private List<String> urls = new ArrayList<>();

        @Option(
                names = "--prefix",
                paramLabel = "PREFIX",
                description = "Purges all URLs that begin with this host and path.")
        private List<String> prefixes = new ArrayList<>();

        @Option(
                names = "--tag",
                paramLabel = "TAG",
                description = "Purges all responses with this Surrogate-Key or Cache-Tag.")
        private List<String> tags = new ArrayList<>();

        @Option(names = "--all", description = "Purges everything.")
        private boolean all;

        @Option(names = "--soft", description = "Only marks the responses stale, so that they are revalidated.")
        private boolean soft;

        @Override
        public void run() {
            CacheOperations.Selection request =
                    new CacheOperations.Selection(urls, all ? List.of("*") : prefixes, tags, soft);
            JsonNode result = run(
                    CacheOperations.PURGE,
                    request,
                    url -> new HttpCall("POST", url + "/purge", RESPONSE_MAX)
                            .body("application/json", Json.encode(request)));
            List<String> missing = result.path("nodes")
                    .valueStream()
                    .filter(node -> !node.path("applied").asBoolean())
                    .map(CacheCommand::name)
                    .toList();
            output.print(() -> result, () -> {
                int nodes = result.path("nodes").size() - missing.size();
                screen.print("Purged " + Formats.count(result.path("objects").asLong(), "response")
                        + (result.path("nodes").isEmpty() ? "." : " on " + Formats.count(nodes, "node") + "."));
            });
            if (!missing.isEmpty()) {
                throw new Failure("Not confirmed by " + Formats.list(missing)
                        + ". The purge is committed: a node applies it when it is back,"
                        + " and until then serves stored responses for cache.offline-max at most.");
            }
        }
    }

    @Command(
            description = "Shows whether a URL is stored in each cache, and if not, why.",
            footer = {"", "Examples:", "  meridian edge cached https://example.org/products/17"})
    static final class Cached extends CacheCommand {
        @Parameters(index = "0", paramLabel = "URL", description = "The URL.")
        private String url = "";

        @Override
        public void run() {
            JsonNode result = run(
                    CacheOperations.CACHED,
                    new CacheOperations.Query(url),
                    base -> new HttpCall(
                            "GET",
                            base + "/cache?url=" + URLEncoder.encode(url, StandardCharsets.UTF_8),
                            RESPONSE_MAX));
            if (!output.isTable()) {
                output.print(result);
                return;
            }
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("CACHE", "STATE", "STATUS", "AGE", "TTL", "SIZE", "HITS", "DETAILS"));
            for (JsonNode node : result.path("nodes")) {
                node.path("objects").forEach(object -> rows.add(row(node, object)));
                if (node.path("objects").isEmpty()) {
                    rows.add(List.of(name(node), "not stored", "-", "-", "-", "-", "-", reason(node)));
                }
            }
            screen.table(rows);
        }

        private static List<String> row(JsonNode node, JsonNode object) {
            long ttl = object.path("ttlSeconds").asLong();
            String tiers = object.path("inMemory").asBoolean()
                    ? (object.path("onDisk").asBoolean() ? "memory and disk" : "memory")
                    : "disk";
            return List.of(
                    name(node),
                    node.path("state").asText().equals("current") ? (ttl < 0 ? "stale" : "fresh") : "bypassed",
                    object.path("status").asText(),
                    object.path("ageSeconds").asLong() + " s",
                    ttl + " s",
                    Formats.bytes(object.path("bytes").asLong()),
                    object.path("hits").asText(),
                    object.path("url").asText() + " in " + tiers + list("; varies on ", object.path("vary"))
                            + list("; tags ", object.path("tags")));
        }

        private static String reason(JsonNode node) {
            return switch (node.path("state").asText()) {
                case "none" -> "no route has a cache";
                case "unreachable" -> "the node does not respond";
                case "catching-up" -> "the cache is bypassed until it has caught up with the purges";
                default ->
                    node.path("refusals").isEmpty()
                            ? "not requested on a route with a cache, or evicted or purged"
                            : list("the last response was not storable: ", node.path("refusals"));
            };
        }

        private static String list(String label, JsonNode values) {
            return values.isEmpty()
                    ? ""
                    : label + values.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
        }
    }
}
