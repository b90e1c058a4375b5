package meridian.api;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.cluster.ResourceId;
import meridian.command.ApiCall;
import meridian.command.ApiError;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.Description;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/** Generates the OpenAPI document from the declarations of resources and calls. */
final class OpenApi {
    private static final String SCHEMAS = "#/components/schemas/";
    private static final String RESPONSES = "#/components/responses/";

    /** The errors that the caller can remedy. An operation lists those that it can have, and leaves the others to its default. */
    private static final Map<Refusal.Code, String> ERRORS = new TreeMap<>(Map.of(
            Refusal.Code.INVALID, "The request is wrong.",
            Refusal.Code.UNAUTHENTICATED, "It needs a valid token.",
            Refusal.Code.PERMISSION_DENIED, "It needs a grant that the message names.",
            Refusal.Code.NOT_FOUND, "There is no such resource, or this node does not run its component.",
            Refusal.Code.REFUSED, "The state of the cluster does not allow it.",
            Refusal.Code.CHANGED, "If-Match or If-None-Match has failed.",
            Refusal.Code.BUSY, "Too many requests, or another change of the resource, are in progress."));

    private final Map<String, ObjectNode> paths = new TreeMap<>();
    private final Map<String, JsonNode> schemas = new TreeMap<>();
    private final Map<String, Class<?>> named = new HashMap<>();

    OpenApi(Stream<? extends ResourceKind<?, ?>> kinds, Collection<ApiCall<?, ?>> calls) {
        kinds.forEach(this::add);
        calls.forEach(this::add);
    }

    ObjectNode document() {
        ObjectNode document = Json.object().put("openapi", "3.0.3");
        document.putObject("info")
                .put("title", "Meridian administration API")
                .put("version", "1")
                .putObject("license")
                .put("name", "Apache-2.0")
                .put("url", "https://www.apache.org/licenses/LICENSE-2.0");
        document.putArray("servers")
                .addObject()
                .put("url", "http://127.0.0.1:2379")
                .put("description", "The client port of any node.");
        document.putArray("security").addObject().putArray("token");
        document.putObject("paths").setAll(paths);
        ObjectNode components = document.putObject("components");
        components
                .putObject("securitySchemes")
                .putObject("token")
                .put("type", "http")
                .put("scheme", "bearer");
        ObjectNode responses = components.putObject("responses");
        responses.set("Error", content(schemaOf(ApiError.class)).put("description", "The request has failed."));
        ERRORS.forEach((code, meaning) -> {
            ObjectNode response = content(schemaOf(ApiError.class)).put("description", meaning);
            response.withObject("/content/application~1json").set("example", Json.tree(new ApiError(code, meaning)));
            responses.set(nameOf(code), response);
        });
        components.putObject("schemas").setAll(schemas);
        return document;
    }

    private void add(ResourceKind<?, ?> kind) {
        String type = pascalCase(kind.noun());
        String one = kind.plural() + "/" + ApiCall.NAME;
        JsonNode spec = define(type + "Spec", convert(kind.schema()));
        ObjectNode item = object(List.of("name"));
        item.withObjectProperty("properties")
                .<ObjectNode>set("name", typed("string"))
                .<ObjectNode>set("spec", nullable(spec))
                .<ObjectNode>set("status", nullable(schemaOf(kind.status())))
                .set("version", nullable(typed("string")));
        JsonNode reference = define(type, item);
        ObjectNode page = object(List.of("items", "next"));
        page.withObjectProperty("properties")
                .<ObjectNode>set("items", typed("array").set("items", reference))
                .set(
                        "next",
                        typed("string")
                                .put("description", "The value of `after` for the next page; empty on the last one."));

        ObjectNode list = operation(
                "GET " + kind.plural(), "Lists those that you may see, by name.", define(type + "Page", page));
        parameter(
                list,
                "query",
                "limit",
                "The size of a page, at most " + ResourceHandler.PAGE_MAX + ".",
                typed("integer").put("minimum", 1));
        parameter(list, "query", "after", "List only those after this name.", typed("string"));
        operation("GET " + one, "Returns a " + kind.noun() + ".", reference);
        ObjectNode put = operation("PUT " + one, "Creates a " + kind.noun() + ", or replaces its spec.", reference);
        put.set(
                "requestBody",
                content(spec)
                        .put("required", true)
                        .put("description", "Its spec, or the whole resource as `GET` has returned it."));
        parameter(put, "query", "dry-run", "Only check the request.", typed("boolean"));
        parameter(put, "header", "If-None-Match", "With `*`, fail if it exists.", typed("string"));
        for (ObjectNode change :
                List.of(put, operation("DELETE " + one, "Deletes a " + kind.noun() + ".", typed("boolean")))) {
            parameter(change, "header", "If-Match", "Fail unless it has this version.", typed("string"));
            mayFail(change, Refusal.Code.CHANGED);
        }
    }

    private void add(ApiCall<?, ?> call) {
        ObjectNode operation = operation(call.route(), call.summary(), schemaOf(call.response()));
        if (ApiCall.isPublic(call.route())) {
            operation.putArray("security");
        }
        if (call.method().equals("GET")) {
            call.fields()
                    .forEach(field -> parameter(
                                    operation,
                                    "query",
                                    field.getName(),
                                    ApiCall.descriptionOf(field),
                                    schemaOf(field.getType()))
                            .put("required", !ApiCall.isOptional(field)));
        } else if (!call.fields().isEmpty()) {
            JsonNode body = define(
                    pascalCase(Api.actionOf(call.route())) + "Body", schemaOf(call.fields(), ApiCall::isOptional));
            operation.set("requestBody", content(body).put("required", true));
        }
    }

    private ObjectNode operation(String route, String summary, JsonNode response) {
        String[] parts = route.split(" ", 2);
        String id = pascalCase(Api.actionOf(route));
        ObjectNode operation = paths.computeIfAbsent(ApiCall.PREFIX + parts[1], _ -> Json.object())
                .putObject(parts[0].toLowerCase(Locale.ROOT))
                .put("operationId", Character.toLowerCase(id.charAt(0)) + id.substring(1))
                .put("summary", summary);
        operation.putArray("tags").add(parts[1].replaceFirst("[/.].*", ""));
        operation.putObject("responses").set("200", content(response).put("description", "Success."));
        mayFail(operation, Refusal.Code.INVALID, Refusal.Code.BUSY);
        if (!ApiCall.isPublic(route)) {
            mayFail(operation, Refusal.Code.UNAUTHENTICATED, Refusal.Code.PERMISSION_DENIED);
        }
        if (!parts[0].equals("GET")) {
            mayFail(operation, Refusal.Code.REFUSED);
        }
        if (route.contains(ApiCall.NAME)) {
            ObjectNode name = typed("string").put("minLength", 1).put("maxLength", Api.NAME_LENGTH_MAX);
            parameter(operation, "path", "name", "", name).put("required", true);
            mayFail(operation, Refusal.Code.NOT_FOUND);
        }
        operation.withObjectProperty("responses").putObject("default").put("$ref", RESPONSES + "Error");
        return operation;
    }

    private static void mayFail(ObjectNode operation, Refusal.Code... codes) {
        for (Refusal.Code code : codes) {
            operation
                    .withObjectProperty("responses")
                    .putObject(Integer.toString(code.status()))
                    .put("$ref", RESPONSES + nameOf(code));
        }
    }

    private static String nameOf(Refusal.Code code) {
        return pascalCase(Kind.written(code));
    }

    private static ObjectNode parameter(
            ObjectNode operation, String place, String name, String description, JsonNode schema) {
        return described(
                        operation
                                .withArray("parameters")
                                .addObject()
                                .put("name", name)
                                .put("in", place),
                        description)
                .set("schema", schema);
    }

    private static ObjectNode content(JsonNode schema) {
        ObjectNode holder = Json.object();
        holder.putObject("content").putObject("application/json").set("schema", schema);
        return holder;
    }

    /** Converts the JSON schema of a spec to OpenAPI's dialect. Defaults become text, so that generated clients do not send them. */
    private static ObjectNode convert(JsonNode schema) {
        JsonNode shape = schema.has("anyOf") ? schema.at("/anyOf/1") : schema;
        ObjectNode result = Json.object();
        if (shape.path("type").isArray()) {
            ObjectNode group =
                    convert(shape.<ObjectNode>deepCopy().put("type", "object").without("description"));
            result.putArray("oneOf").add(typed("boolean")).add(group);
        } else {
            result.put("type", shape.path("type").asText("string"));
            Stream.of("enum", "required")
                    .filter(key -> !shape.path(key).isEmpty())
                    .forEach(key -> result.set(key, shape.get(key)));
            shape.forEachEntry((key, value) -> {
                if (key.startsWith(Description.LIMIT)) {
                    result.set(key.substring(Description.LIMIT.length()), value);
                }
            });
            if (shape.has("examples")) {
                boolean hasDefault = !shape.path("default").asText().isEmpty();
                result.set("example", Specs.typed(shape.at(hasDefault ? "/default" : "/examples/0"), shape));
            }
            Stream.of("items", "additionalProperties")
                    .filter(key -> shape.path(key).isObject())
                    .forEach(key -> result.set(key, convert(shape.get(key))));
            shape.path("properties")
                    .forEachEntry((key, inner) ->
                            result.withObjectProperty("properties").set(key, convert(inner)));
        }
        String fallback = schema.path("default").asText();
        return described(
                result,
                (schema.path("description").asText() + (fallback.isEmpty() ? "" : " Default: " + fallback + "."))
                        .strip());
    }

    private JsonNode schemaOf(Type generic) {
        JavaType type = Json.MAPPER.constructType(generic);
        Class<?> raw = type.getRawClass();
        if (raw == String.class || raw == ResourceId.class || raw == Bytes.class || raw == byte[].class) {
            return typed("string");
        } else if (type.isMapLikeType()) {
            return typed("object").set("additionalProperties", schemaOf(type.getContentType()));
        } else if (type.isContainerType()) {
            return typed("array").set("items", schemaOf(type.getContentType()));
        } else if (raw.isEnum()) {
            return typed("string").set("enum", Json.tree(raw.getEnumConstants()));
        } else if (raw.isRecord()) {
            return reference(raw);
        }
        return switch (raw.getSimpleName()) {
            case "boolean", "Boolean" -> typed("boolean");
            case "int", "Integer" -> typed("integer");
            case "long", "Long" -> typed("integer").put("format", "int64");
            case "double", "Double" -> typed("number").put("format", "double");
            default -> typed("object").put("additionalProperties", true);
        };
    }

    /** A record is named after its module, since many modules have a {@code Status}. */
    private JsonNode reference(Class<?> type) {
        String module = pascalCase(type.getPackageName().split("\\.", -1)[1])
                .replaceFirst("^(Api|Command|Component|Server)$", "");
        String name = type.getSimpleName().startsWith(module) ? type.getSimpleName() : module + type.getSimpleName();
        Class<?> known = named.putIfAbsent(name, type);
        if (known == null) {
            return define(
                    name,
                    schemaOf(
                            List.of(type.getRecordComponents()),
                            field -> field.getAnnotatedType().isAnnotationPresent(Nullable.class)));
        }
        Invariant.check(known == type, "two records have the same name in the OpenAPI document");
        return Json.object().put("$ref", SCHEMAS + name);
    }

    private ObjectNode schemaOf(List<RecordComponent> fields, Predicate<RecordComponent> isOptional) {
        ObjectNode schema = object(fields.stream()
                .filter(isOptional.negate())
                .map(RecordComponent::getName)
                .toList());
        for (RecordComponent field : fields) {
            JsonNode value = schemaOf(field.getGenericType());
            boolean mayBeNull = isOptional.test(field) && !field.getType().isPrimitive();
            schema.withObjectProperty("properties")
                    .set(
                            field.getName(),
                            described(mayBeNull ? nullable(value) : (ObjectNode) value, ApiCall.descriptionOf(field)));
        }
        return schema;
    }

    private JsonNode define(String name, JsonNode schema) {
        Invariant.check(schemas.put(name, schema) == null, "two schemas have the same name in the OpenAPI document");
        return Json.object().put("$ref", SCHEMAS + name);
    }

    private static ObjectNode object(List<String> required) {
        return required.isEmpty() ? typed("object") : typed("object").set("required", Json.tree(required));
    }

    private static ObjectNode nullable(JsonNode schema) {
        ObjectNode own =
                schema.has("$ref") ? typed("object").set("allOf", Json.array().add(schema)) : schema.deepCopy();
        return own.put("nullable", true);
    }

    private static ObjectNode typed(String type) {
        return Json.object().put("type", type);
    }

    private static ObjectNode described(ObjectNode node, String description) {
        return description.isEmpty() || node.has("$ref") ? node : node.put("description", description);
    }

    private static String pascalCase(String words) {
        return Stream.of(words.split("[^A-Za-z0-9]+"))
                .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                .collect(Collectors.joining());
    }
}
