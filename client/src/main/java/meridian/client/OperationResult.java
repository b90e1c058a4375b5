package meridian.client;

/** The result of an {@link Operation}. */
public sealed interface OperationResult {
    /** The key was written. */
    record Put() implements OperationResult {}

    /** The number of deleted keys. */
    record Deleted(long count) implements OperationResult {}

    /** The keys that were read. */
    record Got(Listing listing) implements OperationResult {}
}
