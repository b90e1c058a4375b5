package meridian.access;

/** Records requests and their outcomes. Called on event loops: it must not block and must not throw. */
@FunctionalInterface
public interface AuditTrail {
    /** Records nothing. */
    AuditTrail NONE = _ -> {};

    void record(AuditEntry entry);

    /** Returns whether it also records permitted changes of keys and leases. */
    default boolean wantsWrites() {
        return false;
    }
}
