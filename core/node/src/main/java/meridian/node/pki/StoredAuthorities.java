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

    static final String ROTATION = KEY + "-rotation";

    private final SystemState state;
    private final JsonRow<Authorities.Pem> row;
    private final JsonRow<Rotation> rotation;

    /** @param startedMillis when the rotation began */
    private record Rotation(Issuers.Phase phase, Authorities.Pem other, long startedMillis) {}

    StoredAuthorities(SystemState state) {
        this.state = state;
        this.row = new JsonRow<>(state, KEY, Authorities.Pem.class);
        this.rotation = new JsonRow<>(state, ROTATION, Rotation.class);
    }

    Optional<Authorities> get() {
        return row.get().map(Authorities.Pem::parse);
    }

    Optional<Issuers> issuers() {
        while (true) {
            // One transaction changes both rows, possibly between these reads.
            Optional<Rotation> before = rotation.get();
            Optional<Authorities> current = get();
            if (rotation.get().equals(before)) {
                return current.map(each -> before.isEmpty()
                        ? new Issuers(each, Issuers.Phase.SETTLED, each)
                        : new Issuers(
                                each, before.get().phase, before.get().other.parse()));
            }
        }
    }

    Issuers require() {
        return issuers()
                .orElseThrow(() -> new Refusal(
                        REFUSED, "The cluster does not have the keys of its CAs: see `meridian cert adopt`."));
    }

    long rotationStartedMillis() {
        return rotation.get().map(Rotation::startedMillis).orElse(0L);
    }

    /** Begins the next phase, unless this one is over already. */
    void advance(Issuers.Phase from, long nowMillis) {
        state.update(txn -> {
            Authorities.Pem current = row.get(txn).orElseThrow();
            Rotation last = rotation.get(txn).orElse(new Rotation(Issuers.Phase.SETTLED, current, 0));
            if (last.phase != from) {
                return;
            }
            switch (from) {
                // The names differ, since some clients find an issuer by its name alone.
                case SETTLED ->
                    rotation.put(
                            txn,
                            new Rotation(
                                    Issuers.Phase.TRUSTING,
                                    Authorities.create(" " + nowMillis).pem(),
                                    nowMillis));
                case TRUSTING -> {
                    row.put(txn, last.other);
                    rotation.put(txn, new Rotation(Issuers.Phase.REISSUING, current, last.startedMillis));
                }
                case REISSUING ->
                    rotation.put(txn, new Rotation(Issuers.Phase.SETTLED, last.other, last.startedMillis));
            }
        });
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
