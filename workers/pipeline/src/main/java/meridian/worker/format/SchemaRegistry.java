package meridian.worker.format;

import static org.apache.flink.util.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import meridian.pipeline.Connection;
import meridian.pipeline.Format;
import meridian.pipeline.WorkerApi;
import meridian.server.HttpCall;
import meridian.worker.common.Nodes;
import meridian.worker.common.PipelineException;

/**
 * A client of Confluent's API. It throws an {@link IllegalArgumentException} if a schema does not exist or cannot be used, and a {@link
 * PipelineException} if a request fails.
 */
final class SchemaRegistry {
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final int REFERENCES_MAX = 100;
    /** These error codes mean an unknown subject, version and schema. Status 404 alone can also mean a wrong URL. */
    private static final Set<Integer> NOT_FOUND = Set.of(40401, 40402, 40403);

    private final String name;
    private final Format format;
    private final Connection connection;
    private final Optional<SSLSocketFactory> tls;

    /** @param references the texts by name, each after those that it refers to */
    record Entry(int id, String text, Map<String, String> references) {}

    SchemaRegistry(String name, Format format, WorkerApi.Environment environment) {
        this.name = name;
        this.format = format;
        this.connection = environment.connection(name);
        this.tls = Nodes.trust(environment).map(SSLContext::getSocketFactory);
    }

    /** Checks the URL and the secret with the kind of request that a source sends. */
    void check() {
        var _ = get("/schemas/ids/" + Integer.MAX_VALUE);
    }

    Entry byId(int id) {
        return entry(id, get("/schemas/ids/" + id).orElseThrow(() -> missing("schema " + id)));
    }

    Entry latest(String subject) {
        JsonNode schema = version(subject, "latest");
        return entry(schema.required("id").asInt(), schema);
    }

    private Entry entry(int id, JsonNode schema) {
        String type = schema.path("schemaType").asText(Format.AVRO.name());
        checkArgument(type.equals(format.name()), "schema %s has the type %s", id, type);
        Map<String, String> references = new LinkedHashMap<>();
        return new Entry(id, resolve(schema, references, new HashMap<>(), ""), references);
    }

    /** Returns the text of a schema, and adds its references. The sizes include the schemas that are being resolved. */
    private String resolve(JsonNode schema, Map<String, String> references, Map<String, Integer> sizes, String own) {
        String text = schema.path("schema").asText();
        sizes.put(own, text.length());
        checkArgument(
                sizes.size() <= 1 + REFERENCES_MAX
                        && sizes.values().stream().reduce(0, Integer::sum) <= TopicFormat.SCHEMA_BYTES_MAX,
                "the schema exceeds %s references or %s bytes",
                REFERENCES_MAX,
                TopicFormat.SCHEMA_BYTES_MAX);
        for (JsonNode reference : schema.path("references")) {
            String other = reference.path("name").asText();
            if (!sizes.containsKey(other)) {
                // Old messages can have schemas that were soft-deleted since.
                JsonNode found = version(
                        reference.path("subject").asText(),
                        reference.path("version").asInt() + "?deleted=true");
                references.put(other, resolve(found, references, sizes, other));
            }
        }
        return text;
    }

    private JsonNode version(String subject, String version) {
        return get("/subjects/"
                        + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20") + "/versions/"
                        + version)
                .orElseThrow(() -> missing("schema for the subject " + subject));
    }

    private IllegalArgumentException missing(String what) {
        return new IllegalArgumentException("registry " + name + " has no " + what);
    }

    /** Redirects are not followed, since they could lead to any address. */
    private Optional<JsonNode> get(String path) {
        try {
            HttpCall request = new HttpCall("GET", HttpCall.resolve(connection.url(), path), Nodes.TIMEOUT)
                    .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
            if (!connection.header().isEmpty()) {
                request.header(connection.header(), connection.secret());
            }
            HttpCall.Response response = request.open(tls, http -> http.setInstanceFollowRedirects(false));
            JsonNode body = json(response);
            if (response.isSuccess() && body.path("schema").isTextual()) {
                return Optional.of(body);
            }
            if (NOT_FOUND.contains(body.path("error_code").asInt())) {
                return Optional.empty();
            }
            throw new IOException("status " + response.status() + " and no schema at " + path);
        } catch (IOException | RuntimeException e) {
            throw new PipelineException("The request to registry " + name + " failed", e);
        }
    }

    private static JsonNode json(HttpCall.Response response) throws IOException {
        try (InputStream body = response.body()) {
            return JsonOutput.MAPPER.readTree(body.readNBytes(RESPONSE_BYTES_MAX));
        } catch (JsonProcessingException _) {
            return MissingNode.getInstance();
        }
    }
}
