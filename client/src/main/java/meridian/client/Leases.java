package meridian.client;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import java.time.Duration;
import meridian.client.internal.Calls;
import meridian.client.internal.Deadline;
import meridian.client.internal.Failures;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.Request;

/** Lease requests. The client chooses the lease ID, so each request is safe to retry. */
record Leases(Calls calls) {
    /** Grants a new lease, whose TTL may have started at the time of this call. */
    Lease grant(Duration timeToLive) {
        long number = number();
        LeaseGrantRequest message = LeaseGrantRequest.newBuilder()
                .setID(number)
                .setTTL(seconds(timeToLive))
                .build();
        Request<LeaseGrantRequest, LeaseGrantResponse, Long> request = Request.of(
                LeaseGrpc.getLeaseGrantMethod(), message, Idempotency.REPEATABLE, LeaseGrantResponse::getTTL);
        try {
            return lease(number, calls.call(request).now());
        } catch (MeridianException e) {
            if (!Failures.isLeaseThere(e)) {
                throw e;
            }
            // The response to an earlier attempt was lost. No other client would have chosen this ID.
            return lease(
                    number,
                    renew(number, Deadline.in(calls.settings().timeLimit())).now());
        }
    }

    private Lease lease(long number, long seconds) {
        return new Lease(this, number, Duration.ofSeconds(seconds));
    }

    /** Any number but 0, which would let the server choose. */
    private static long number() {
        return Machine.random() >>> 1 | 1;
    }

    private static long seconds(Duration timeToLive) {
        if (!timeToLive.isPositive()) {
            throw new IllegalArgumentException("a time to live is " + timeToLive + ": it must be greater than 0");
        }
        return timeToLive.plusNanos(Duration.ofSeconds(1).toNanos() - 1).toSeconds();
    }

    /** The new time to live in seconds, 0 if the lease is gone. */
    PendingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse, Long> renew(long number, Deadline deadline) {
        LeaseKeepAliveRequest message =
                LeaseKeepAliveRequest.newBuilder().setID(number).build();
        return calls.call(
                Request.of(
                                LeaseGrpc.getLeaseKeepAliveMethod(),
                                message,
                                Idempotency.READ,
                                LeaseKeepAliveResponse::getTTL)
                        .unlimited(),
                deadline);
    }

    /** The remaining TTL in seconds, negative if the lease is gone. */
    PendingCall<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, Long> remaining(long number) {
        LeaseTimeToLiveRequest message =
                LeaseTimeToLiveRequest.newBuilder().setID(number).build();
        return calls.call(Request.of(
                LeaseGrpc.getLeaseTimeToLiveMethod(), message, Idempotency.READ, LeaseTimeToLiveResponse::getTTL));
    }

    /** Fails if it is gone already. */
    PendingCall<LeaseRevokeRequest, LeaseRevokeResponse, Boolean> revoke(long number, Deadline deadline) {
        LeaseRevokeRequest message =
                LeaseRevokeRequest.newBuilder().setID(number).build();
        return calls.call(
                Request.of(LeaseGrpc.getLeaseRevokeMethod(), message, Idempotency.REPEATABLE, response -> true)
                        .unlimited(),
                deadline);
    }
}
