package meridian.bench.lock;

import java.util.List;
import meridian.base.Address;

/** jetcd, for etcd and for what speaks its API. */
record JetcdLibrary(Kind kind) implements LockLibrary {
    /** The service behind a {@link LockClient}. */
    enum Kind {
        LOCK,
        ELECTION
    }

    @Override
    public JetcdClients connect(List<Address> endpoints, int clients) {
        return new JetcdClients(kind, endpoints, clients);
    }
}
