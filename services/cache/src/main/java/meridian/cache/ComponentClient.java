package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Caller;
import meridian.component.CacheClient;
import meridian.server.Refusal;

/** Serves pipelines and the autoscaler. A key with the prefix of an application is in its private cache, if it has one. */
record ComponentClient(ApplicationCaches caches) implements CacheClient {
    @Override
    public void write(Caller caller, Map<String, Optional<String>> values, Optional<Duration> timeToLive) {
        Map<LocalClient, List<List<String>>> commands = new HashMap<>();
        values.forEach((key, value) -> {
            List<String> words = new ArrayList<>(List.of(value.isPresent() ? "SET" : "DEL", LocalClient.word(key)));
            value.map(LocalClient::word).ifPresent(words::add);
            value.flatMap(_ -> timeToLive).ifPresent(ttl -> words.addAll(List.of("PX", Long.toString(ttl.toMillis()))));
            commands.computeIfAbsent(caches.clientOf(key), _ -> new ArrayList<>())
                    .add(words);
        });
        commands.forEach((cache, batch) -> {
            for (Object reply : cache.execute(caller, batch)) {
                if (reply instanceof String text && text.startsWith("-")) {
                    throw new Refusal(REFUSED, "Failed to write to the cache: " + text.substring(1));
                }
            }
        });
    }

    @Override
    public long listLength(Caller caller, String key) {
        String reply = caches.clientOf(key)
                .execute(caller, List.of(List.of("LLEN", LocalClient.word(key))))
                .getFirst()
                .toString();
        if (!reply.startsWith(":")) {
            throw new Refusal(REFUSED, "Failed to read from the cache: " + reply.substring(1));
        }
        return Long.parseLong(reply.substring(1));
    }
}
