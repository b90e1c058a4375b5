package meridian.node.pki;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Instant;
import java.util.Optional;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.server.Refusal;

/** The cluster's CAs in its state. Each node reads its own replica, so one whose certificate has expired can still renew it. */
final class StoredAuthorities {
    static final String KEY = "authorities";

    private final SystemState state;
    private final JsonRow<Authorities.Pem> row;

    StoredAuthorities(SystemState state) {
        this.state = state;
        this.row = new JsonRow<>(state, KEY, Authorities.Pem.class);
    }

    Optional<Authorities> get() {
        return row.get().map(Authorities.Pem::parse);
    }

    /** Stores them, unless the cluster has others. The same ones may have been renewed. */
    void add(Authorities.Pem given) {
        state.update(txn -> {
            Optional<Authorities.Pem> known = row.get(txn);
            Refusal.unless(
                    known.isEmpty()
                            || (known.get().nodesKey().equals(given.nodesKey())
                                    && known.get().clientsKey().equals(given.clientsKey())),
                    REFUSED,
                    "The cluster has other CAs already.");
            row.put(txn, given);
        });
    }

    /** Gives the CAs new certificates for the same keys, when those are due. */
    void renew(Instant now) {
        Optional<Authorities> known = get();
        if (known.isPresent() && Authorities.isDue(known.get().nodes().certificate(), now)) {
            add(new Authorities(
                            known.get().nodes().renewed(now),
                            known.get().clients().renewed(now))
                    .pem());
        }
    }
}
