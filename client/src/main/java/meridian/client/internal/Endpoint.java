package meridian.client.internal;

import io.grpc.ManagedChannel;
import java.time.Duration;
import meridian.client.Machine;

/** A node as the client knows it: its address, and whether it is currently backed off. */
public final class Endpoint {
    private final String address;
    private final ManagedChannel channel;
    private final Backoff rests;
    private int failures;
    private Deadline restsUntil = new Deadline(Machine.nanos());
    private volatile long member;

    Endpoint(String address, ManagedChannel channel, Backoff rests) {
        this.address = address;
        this.channel = channel;
        this.rests = rests;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Returns the node's member ID, or 0 until it has reported that. */
    long member() {
        return member;
    }

    public void isMember(long number) {
        member = number;
    }

    /** Backs off from it, longer with each consecutive failure. */
    synchronized void failed() {
        failures++;
        Duration rest = rests.pause(failures);
        restsUntil = Deadline.in(rest);
    }

    synchronized void responded() {
        failures = 0;
        restsUntil = new Deadline(Machine.nanos());
    }

    synchronized boolean isResting() {
        return !restsUntil.hasPassed();
    }

    synchronized long restNanos() {
        return restsUntil.remainingNanos();
    }

    /** Connects immediately if it is not connected, instead of after gRPC's own backoff, which grows to two minutes. */
    synchronized void wake() {
        if (failures > 0) {
            channel.resetConnectBackoff();
        }
    }

    @Override
    public String toString() {
        return address;
    }
}
