package meridian.cache;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.PERMISSION_DENIED;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.component.AdminAuth;
import meridian.component.KeyJson;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;

/** The console's list of keys, with their types, TTLs and sizes. Like SCAN, it has those that the user may read. */
record CacheKeysPage(ApplicationCaches caches) implements AdminAuth.Page {
    private static final int SCANS_MAX = 200;

    @Override
    public AdminResponse respond(AdminRequest request, Caller caller) {
        String application = request.parameter("application").orElse("");
        LocalClient cache = application.isEmpty() ? caches.sharedClient() : caches.privateClient(application);
        String pattern = LocalClient.word(request.parameter("match").orElse("*"));
        String cursor = request.parameter("after").orElse("0");
        int limit = KeyJson.limit(request);
        List<String> keys = new ArrayList<>();
        int scans = 0;
        do {
            Object reply = cache.execute(
                            caller,
                            List.of(List.of("SCAN", cursor, "MATCH", pattern, "COUNT", Integer.toString(limit))))
                    .getFirst();
            if (!(reply instanceof List<?> step)) {
                throw new Refusal(text(reply).startsWith("NOPERM") ? PERMISSION_DENIED : INVALID, text(reply));
            }
            cursor = text(step.getFirst());
            ((List<?>) step.getLast()).forEach(key -> keys.add(text(key)));
        } while (!cursor.equals("0") && keys.size() < limit && ++scans < SCANS_MAX);

        ObjectNode page = Json.object().put("next", cursor.equals("0") ? "" : cursor);
        describe(cache, caller, keys.stream().distinct().sorted().toList(), page.putArray("keys"));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static void describe(LocalClient cache, Caller caller, List<String> keys, ArrayNode rows) {
        Iterator<Object> replies = cache.execute(
                        caller,
                        keys.stream()
                                .flatMap(key -> Stream.of(
                                        List.of("TYPE", key), List.of("PTTL", key), List.of("MEMORY", "USAGE", key)))
                                .toList())
                .iterator();
        for (String key : keys) {
            String type = replies.next().toString();
            String ttl = replies.next().toString();
            String size = replies.next().toString();
            // It may have expired meanwhile.
            if (type.startsWith("+") && !type.equals("+none") && ttl.startsWith(":")) {
                rows.addObject()
                        .put(
                                "key",
                                Bytes.wrap(key.getBytes(StandardCharsets.ISO_8859_1))
                                        .toUtf8())
                        .put("type", text(type))
                        .put("ttl", Long.parseLong(text(ttl)))
                        .put("bytes", size.startsWith(":") ? Long.parseLong(text(size)) : 0);
            }
        }
    }

    private static String text(Object reply) {
        return reply.toString().substring(1);
    }
}
