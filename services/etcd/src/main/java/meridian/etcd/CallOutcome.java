package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.Status;

/**
 * The outcome of a call. etcd's codes and messages do not always show whether a request was applied; the trailer does.
 *
 * @param mayBeDone whether the request may have been applied despite an error status
 */
public record CallOutcome(Status status, boolean mayBeDone) {
    public static final CallOutcome OK = new CallOutcome(Status.OK, true);

    private static final Metadata.Key<String> OUTCOME =
            Metadata.Key.of("meridian-outcome", Metadata.ASCII_STRING_MARSHALLER);

    /** Not applied, so safe to retry. */
    public static CallOutcome refused(Status status) {
        return new CallOutcome(status, false);
    }

    public static CallOutcome unknown(Status status) {
        return new CallOutcome(status, true);
    }

    Metadata trailers() {
        Metadata trailers = new Metadata();
        if (!status.isOk()) {
            trailers.put(OUTCOME, mayBeDone ? "unknown" : "not-applied");
        }
        return trailers;
    }
}
