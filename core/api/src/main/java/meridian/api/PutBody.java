package meridian.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Tree;

/**
 * The body of a {@code PUT}: a spec, or an {@link Item} as the API has returned it. No kind has a key {@code spec}, so
 * that key tells them apart.
 *
 * @param version of the spec that the client has read, which must still be the current one
 */
record PutBody(Tree spec, Optional<String> version) {
    private static final List<String> ITEM_KEYS = List.of("name", "spec", "status", "version");

    /** @param name from the request's path */
    static PutBody of(String name, JsonNode body) {
        if (!body.has("spec")) {
            return new PutBody(Tree.ofUntrusted(body), Optional.empty());
        }
        body.forEachEntry((key, _) ->
                require(ITEM_KEYS.contains(key), key, "belongs below spec, since the request has that key"));
        require(body.path("name").asText(name).equals(name), "name", "differs from the name in the path");
        // A caller who may not read the spec has received null, and would otherwise reset all keys.
        require(body.get("spec").isObject(), "spec", "is not an object");
        JsonNode version = body.path("version");
        return new PutBody(
                Tree.ofUntrusted(body.get("spec")),
                body.hasNonNull("version") ? Optional.of(version.asText()) : Optional.empty());
    }

    private static void require(boolean condition, String key, String problem) {
        if (!condition) {
            throw RequestBody.invalid(key, problem);
        }
    }
}
