package meridian.etcd;

/** A request that ends with an error, as its client will see it. Carries no stack trace: it is an answer, not a bug. */
public final class EtcdException extends RuntimeException {
    private final transient CallOutcome ending;

    public EtcdException(CallOutcome ending) {
        super(ending.status().getDescription(), null, false, false);
        this.ending = ending;
    }

    CallOutcome ending() {
        return ending;
    }
}
