package meridian.store.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.store.RangeQuery;
import meridian.store.Transaction;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel;

/** The requests and responses of all clients. */
final class ClientRecords {
    private final History<Ask, Given> all = new History<>();
    private final History<KeyValueModel.Input, KeyValueModel.Output> singleKeys = new History<>();
    private final List<Renewal> renewals = new ArrayList<>();
    private final Set<Long> revoked = new HashSet<>();

    /** A client's request. */
    sealed interface Ask {
        record Write(Transaction transaction) implements Ask {}

        record Read(RangeQuery query) implements Ask {}
    }

    /**
     * A client's response.
     *
     * @param revision as in the reply's header, or the requested past one
     */
    record Given(Object result, long revision) {}

    /**
     * The response to a lease renewal.
     *
     * @param alive whether it was renewed; if not, there was no such lease
     */
    record Renewal(long lease, Duration requested, Duration responded, boolean alive) {}

    History<Ask, Given> all() {
        return all;
    }

    /** The single-key calls, translated for the simpler model. */
    History<KeyValueModel.Input, KeyValueModel.Output> singleKeys() {
        return singleKeys;
    }

    List<Renewal> renewals() {
        return renewals;
    }

    /** The leases that a client tried to revoke. */
    Set<Long> revoked() {
        return revoked;
    }
}
