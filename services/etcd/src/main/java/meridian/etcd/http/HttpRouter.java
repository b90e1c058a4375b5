package meridian.etcd.http;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Version;
import meridian.command.ApiCall;
import meridian.server.Tasks;
import meridian.server.trace.Tracer;

/** Routes a request to its handler. */
record HttpRouter(JsonGateway gateway) {
    private static final String METADATA_PREFIX = "grpc-metadata-";
    private static final Set<String> AS_THEY_ARE =
            Set.of(Tracer.TRACEPARENT, "meridian-space", "meridian-max-age", "authorization");

    /** @param drained runs when queued parts of the request were consumed */
    HttpTask route(HttpRequest request, JsonCall.Origin origin, Runnable drained) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        HttpReply reply = origin.reply();
        if (isFromPage(request)) {
            return page(
                    reply, HttpResponseStatus.FORBIDDEN, "Browser requests are not allowed: omit the Origin header.");
        }
        if (uri.rawPath().startsWith(ApiCall.PREFIX) && gateway.api().isPresent()) {
            return new ApiTask(gateway.api().get(), request, metadata(request), origin, gateway);
        }
        Optional<JsonRoutes.Route> route = gateway.routes().find(uri.path());
        if (route.isPresent()) {
            return request.method().equals(HttpMethod.POST)
                    ? new JsonTask(route.get(), metadata(request), origin, gateway, drained)
                    : notAllowed(reply, HttpMethod.POST);
        }
        return switch (uri.path()) {
            case "/health" -> onlyGet(request, reply, () -> health(origin, uri.parameters()));
            case "/version" -> onlyGet(request, reply, () -> version(reply));
            case "/metrics" -> onlyGet(request, reply, () -> metrics(origin));
            default ->
                page(
                        reply,
                        HttpResponseStatus.NOT_FOUND,
                        JsonRoutes.isBelowPrefix(uri.path()) ? "Not Found" : "404 page not found");
        };
    }

    /**
     * A browser sends the origin of a request. No web page needs this API, and one could otherwise use an
     * unauthenticated node on loopback. An origin with the node's own name proves nothing: its owner controls the
     * name's address.
     */
    private static boolean isFromPage(HttpRequest request) {
        return request.headers().contains(HttpHeaderNames.ORIGIN);
    }

    /** Maps headers to metadata as grpc-gateway does, where our clients need it. */
    private static Metadata metadata(HttpRequest request) {
        Metadata metadata = new Metadata();
        for (Map.Entry<String, String> header : request.headers()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (AS_THEY_ARE.contains(name)) {
                put(metadata, name, header.getValue());
            } else if (name.startsWith(METADATA_PREFIX) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                put(metadata, name.substring(METADATA_PREFIX.length()), header.getValue());
            }
        }
        return metadata;
    }

    private static void put(Metadata metadata, String name, String value) {
        if (!name.isEmpty() && name.chars().allMatch(HttpRouter::isPartOfName)) {
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        }
    }

    /** gRPC refuses other names by an exception. */
    private static boolean isPartOfName(int character) {
        return (character >= 'a' && character <= 'z')
                || (character >= '0' && character <= '9')
                || character == '-'
                || character == '_'
                || character == '.';
    }

    private static HttpTask onlyGet(HttpRequest request, HttpReply reply, HttpTask response) {
        return request.method().equals(HttpMethod.GET) ? response : notAllowed(reply, HttpMethod.GET);
    }

    private static HttpTask notAllowed(HttpReply reply, HttpMethod allowed) {
        return () -> reply.refuseMethod(allowed);
    }

    private static HttpTask page(HttpReply reply, HttpResponseStatus status, String text) {
        return () -> reply.whole(status, HttpReply.PLAIN, text + "\n");
    }

    private static void version(HttpReply reply) {
        String full = Version.ETCD_API;
        String cluster = full.substring(0, full.lastIndexOf('.')) + ".0";
        reply.whole(
                HttpResponseStatus.OK,
                HttpReply.JSON,
                "{\"etcdserver\":\"" + full + "\",\"etcdcluster\":\"" + cluster + "\"}");
    }

    private void metrics(JsonCall.Origin origin) {
        Tasks.supply(gateway.observer()::metrics)
                .whenCompleteAsync(
                        (text, error) -> {
                            if (error == null) {
                                origin.reply().whole(HttpResponseStatus.OK, HttpReply.PROMETHEUS, text);
                            } else {
                                origin.reply()
                                        .whole(HttpResponseStatus.INTERNAL_SERVER_ERROR, HttpReply.PLAIN, error + "\n");
                            }
                        },
                        origin.loop());
    }

    private void health(JsonCall.Origin origin, Map<String, List<String>> parameters) {
        Set<String> ignored = Set.copyOf(parameters.getOrDefault("exclude", List.of()));
        boolean local = parameters.getOrDefault("serializable", List.of()).contains("true");
        gateway.health()
                .error(ignored, local)
                .whenComplete((error, failure) -> origin.loop().execute(() -> {
                    Optional<String> reason = failure == null ? error : Optional.of(String.valueOf(failure));
                    origin.reply()
                            .whole(
                                    reason.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                                    HttpReply.JSON,
                                    reason.map(text ->
                                                    "{\"health\":\"false\",\"reason\":" + JsonText.quoted(text) + "}")
                                            .orElse("{\"health\":\"true\"}"));
                }));
    }
}
