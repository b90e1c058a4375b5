package meridian.etcd;

/** A request's error, as its client will see it. Has no stack trace: it is a response, not a bug. */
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
