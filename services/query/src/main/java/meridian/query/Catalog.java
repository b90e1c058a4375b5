package meridian.query;

import java.util.Map;
import java.util.Optional;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.base.Spelling;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.cluster.SystemState;
import meridian.component.api.Request;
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
    static final Object LISTING = new Object();

    private JsonRow<T> row(String name) {
        return new JsonRow<>(state, noun.replace(' ', '-') + "/" + name, type);
    }

    Optional<T> find(String name) {
        return row(name).get();
    }

    private Map<String, T> all() {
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

    T get(Request request, Action needed, String name) {
        request.require(kind, needed, name);
        return find(name)
                .orElseThrow(() -> new Refusal(
                        Spelling.unknown(noun, name, readable(request.user()).keySet())));
    }

    void requireWritable(Request request, String name) {
        request.require(kind, Action.ADMIN, name);
        if (!name.matches("[a-z][a-z0-9_-]{0,62}")) {
            throw new Refusal("The name of a " + noun
                    + " begins with a letter, and has up to 63 lower-case letters, digits, dashes and underscores.");
        }
        if (find(name).isEmpty() && all().size() >= ENTRIES_MAX) {
            throw new Refusal("The limit of " + ENTRIES_MAX + " is reached: delete a " + noun + " first.");
        }
    }

    boolean put(Request request, String name, T definition) {
        requireWritable(request, name);
        synchronized (LISTING) {
            Map<String, T> next = all();
            next.put(name, definition);
            Rpc.Codec<T> codec = Rpc.Codec.json(type);
            if (next.values().stream()
                            .mapToLong(each -> codec.encode().apply(each).length)
                            .sum()
                    > BYTES_MAX) {
                throw new Refusal("The limit of 2 MiB is reached: delete or shorten a " + noun + " first.");
            }
            state.update(txn -> row(name).put(txn, definition));
        }
        return true;
    }

    boolean delete(Request request, String name) {
        var _ = get(request, Action.ADMIN, name);
        state.update(row(name)::delete);
        return true;
    }
}
