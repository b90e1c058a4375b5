package meridian.query;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Map;
import java.util.Optional;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.api.Quota;
import meridian.base.Bytes;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.cluster.SystemState;
import meridian.server.Refusal;

/**
 * Named definitions of one type, in the system state.
 *
 * @param kind the resource kind in permissions
 */
record Catalog<T>(SystemState state, String noun, String kind, Class<T> type) {
    static final String VIEW = "view";
    static final String DASHBOARD = "dashboard";

    private static final int ENTRIES_MAX = 500;

    /** All definitions of a type are listed in one response. */
    private static final int BYTES_MAX = 2 << 20;

    /** Only one request at a time has all definitions in memory. */
    private static final Object LISTING = new Object();

    private JsonRow<T> row(String name) {
        return new JsonRow<>(state, noun.replace(' ', '-') + "/" + name, type);
    }

    Optional<T> find(String name) {
        return row(name).get();
    }

    Map<String, T> all() {
        synchronized (LISTING) {
            return row("").below();
        }
    }

    /** Those that the user may read, by name. */
    Map<String, T> readable(Authorizer user) {
        Map<String, T> all = all();
        all.keySet()
                .removeIf(name -> user.use(kind, Action.READ, Bytes.utf8(name)).isPresent());
        return all;
    }

    Quota quota() {
        return new Quota("the limit of " + noun + " definitions", ENTRIES_MAX, all().size());
    }

    void put(String name, T definition) {
        synchronized (LISTING) {
            Map<String, T> next = all();
            next.put(name, definition);
            Rpc.Codec<T> codec = Rpc.Codec.json(type);
            if (next.values().stream()
                            .mapToLong(each -> codec.encode().apply(each).length)
                            .sum()
                    > BYTES_MAX) {
                throw new Refusal(REFUSED, "The limit of 2 MiB is reached: delete or shorten a " + noun + " first.");
            }
            state.update(txn -> row(name).put(txn, definition));
        }
    }

    void delete(String name) {
        state.update(row(name)::delete);
    }
}
