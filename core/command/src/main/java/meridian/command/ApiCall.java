package meridian.command;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;

/**
 * Declares an endpoint of the administration API that is not one of a resource's five. The node's handler, the OpenAPI document and
 * commands all use this declaration.
 *
 * @param route the method and the path below {@link #PREFIX}, such as {@code POST databases/{name}/restart}
 * @param summary one sentence, for the OpenAPI document and the command's help
 * @param request a record, or {@code String} for the name in the path alone. A record's field {@code name} is in the path, if the route
 *     has it. Its other fields are in the query of a {@code GET}, and otherwise in the body
 * @param response {@code Boolean} if there is nothing to report
 */
public record ApiCall<Q, R>(String route, String summary, Class<Q> request, Class<R> response) {
    public static final String PREFIX = "/api/v1/";

    /** The placeholder in a route. */
    public static final String NAME = "{name}";

    /** The request of an endpoint that takes nothing. */
    public record None() {}

    /** Declares an endpoint that takes nothing. */
    public static <R> ApiCall<None, R> of(String route, String summary, Class<R> response) {
        return new ApiCall<>(route, summary, None.class, response);
    }

    /** Declares an endpoint that takes only the name in its path. */
    public static <R> ApiCall<String, R> named(String route, String summary, Class<R> response) {
        return new ApiCall<>(route, summary, String.class, response);
    }

    /** Returns whether a request may lack the field. */
    public static boolean isOptional(RecordComponent field) {
        return field.getType() == boolean.class || field.getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    /** Returns the text of the field's {@link JsonPropertyDescription}, or an empty string. */
    public static String descriptionOf(RecordComponent field) {

        return Stream.of(field.getDeclaringRecord().getDeclaredFields())
                .filter(each -> each.getName().equals(field.getName()))
                .flatMap(each -> Stream.ofNullable(each.getAnnotation(JsonPropertyDescription.class)))
                .map(JsonPropertyDescription::value)
                .findFirst()
                .orElse("");
    }

    public String method() {
        return route.substring(0, route.indexOf(' '));
    }

    public String path() {
        return route.substring(route.indexOf(' ') + 1);
    }

    /** Returns whether a route needs no login. Only those below {@code login/} need none. */
    public static boolean isPublic(String route) {
        return route.startsWith("login/", route.indexOf(' ') + 1);
    }

    public boolean isNamed() {
        return route.contains(NAME);
    }

    /** Returns the fields of the request that are not in the path. */
    public List<RecordComponent> fields() {
        return request == String.class
                ? List.of()
                : Stream.of(request.getRecordComponents())
                        .filter(field -> !(isNamed() && field.getName().equals("name")))
                        .toList();
    }

    /** Sends a request that is {@link None}. */
    public R send(ClusterConnection cluster) {
        return send(cluster, request.cast(new None()));
    }

    /** @throws ApiFailure for an error response */
    public R send(ClusterConnection cluster, Q body) {
        return send(cluster.api(), body, cluster.timeout());
    }

    public R send(ApiClient api, Q body, Duration timeout) {
        return send(api, body, Map.of(), timeout);
    }

    /** Sends a request that does no harm if it arrives twice, and so can use the connection of an earlier one. */
    public R sendRepeatable(ApiClient api, Q body, Duration timeout) {
        return send(api, body, Map.of("Connection", "keep-alive"), timeout);
    }

    private R send(ApiClient api, Q body, Map<String, String> headers, Duration timeout) {
        ObjectNode fields =
                body instanceof String name ? Json.object().put("name", name) : (ObjectNode) Json.tree(body);
        String target = isNamed()
                ? path().replace(NAME, ApiClient.segment(fields.remove("name").asText()))
                : path();
        return Json.MAPPER.convertValue(api.send(method(), target, fields, headers, timeout), response);
    }
}
