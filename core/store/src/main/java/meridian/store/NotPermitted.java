package meridian.store;

/** Permission denied. For the few requests that have no reply to carry the error. */
public final class NotPermitted extends RuntimeException {
    private final transient StoreError error;

    public NotPermitted(StoreError error) {
        super(error.toString(), null, false, false);
        this.error = error;
    }

    public StoreError error() {
        return error;
    }
}
