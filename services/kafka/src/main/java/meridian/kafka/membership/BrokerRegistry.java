package meridian.kafka.membership;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.cluster.SystemState;
import meridian.server.Json;
import meridian.server.Refusal;

/** Reads and changes the {@link BrokerMap} in the system state. */
public record BrokerRegistry(SystemState state) {
    public static final String BROKERS = "brokers";

    private static final Bytes KEY = Bytes.utf8(BROKERS);

    /** As far as this node has applied it. Empty until Kafka is used. */
    public Optional<BrokerMap> read() {
        return state.get(KEY).map(row -> Json.decode(row.value().array(), BrokerMap.class));
    }

    public BrokerMap require() {
        return read().orElseThrow(() -> new Refusal(UNAVAILABLE, "No Kafka broker has started yet."));
    }

    /** @param initial the map to change if none exists yet */
    public BrokerMap change(Supplier<BrokerMap> initial, UnaryOperator<BrokerMap> change) {
        return state.transact(txn -> {
            Optional<BrokerMap> before =
                    txn.get(KEY).map(row -> Json.decode(row.value().array(), BrokerMap.class));
            BrokerMap after = change.apply(before.orElseGet(initial));
            if (!before.equals(Optional.of(after))) {
                txn.put(KEY, Bytes.wrap(Json.encode(after)));
            }
            return after;
        });
    }

    public BrokerMap change(UnaryOperator<BrokerMap> change) {
        state.catchUp();
        return change(this::require, change);
    }
}
