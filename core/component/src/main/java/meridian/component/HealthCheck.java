package meridian.component;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;

/** Health check: a node is healthy if it can serve a linearizable read and has no alarm. */
public record HealthCheck(Store store) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final RangeQuery QUERY = RangeQuery.of(KeyRange.single(Bytes.utf8("health")));

    /** Why this node is not healthy; empty if it is. */
    public CompletableFuture<Optional<String>> error() {
        return error(Set.of(), false);
    }

    /** @param local whether a serializable read, without the leader, is enough */
    public CompletableFuture<Optional<String>> error(Set<String> alarmsIgnored, boolean local) {
        List<String> alarms = store.status().alarms().stream()
                .map(alarm -> alarm.kind().name())
                .filter(alarm -> !alarmsIgnored.contains(alarm))
                .toList();
        if (!alarms.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.of("alarm " + alarms.getFirst()));
        }
        return store.read(local ? QUERY.asSerializable() : QUERY)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .handle((reply, error) -> switch (reply) {
                    case Reply.Done<Result.Read> _ -> Optional.empty();
                    case Reply.NotApplied<Result.Read>(Outcome.Refusal _, String message) -> Optional.of(message);
                    case null -> Optional.of(reason(error));
                    default -> Optional.of(reply.toString());
                });
    }

    private static String reason(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        return cause instanceof TimeoutException
                ? "no response from a leader within " + TIMEOUT.toSeconds() + " s"
                : String.valueOf(cause.getMessage());
    }
}
