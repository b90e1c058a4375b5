package meridian.node.pki;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Clock;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.server.Refusal;

/** The valid join tokens. Only their hashes are stored. */
final class JoinTokens {
    private static final int TOKENS_MAX = 100;

    private final SystemState state;
    private final Clock clock;
    private final JsonRow<Stored> row;

    /** @param expiries in Unix milliseconds, by the hash of the secret */
    private record Stored(Map<String, Long> expiries) {}

    JoinTokens(SystemState state, Clock clock) {
        this.state = state;
        this.clock = clock;
        this.row = new JsonRow<>(state, "join-tokens", Stored.class);
    }

    void add(String secret, Duration life) {
        long now = clock.unixMillis();
        state.update(txn -> {
            Map<String, Long> expiries = new TreeMap<>();
            row.get(txn).ifPresent(stored -> expiries.putAll(stored.expiries));
            expiries.values().removeIf(expiry -> expiry <= now);
            Refusal.unless(
                    expiries.size() < TOKENS_MAX,
                    REFUSED,
                    "There are " + TOKENS_MAX
                            + " valid join tokens: revoke them with `meridian member invite --revoke`.");
            expiries.put(JoinToken.hashOf(secret), now + life.toMillis());
            row.put(txn, new Stored(expiries));
        });
    }

    boolean isValid(String secret) {
        Optional<Stored> stored = row.get();
        return stored.isPresent()
                && stored.get().expiries.getOrDefault(JoinToken.hashOf(secret), 0L) > clock.unixMillis();
    }

    void revokeAll() {
        state.update(row::delete);
    }
}
