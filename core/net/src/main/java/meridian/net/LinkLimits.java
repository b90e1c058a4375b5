package meridian.net;

import java.time.Duration;
import meridian.base.Limit;
import meridian.server.config.Checks;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Size limits and timeouts of a link. */
public record LinkLimits(
        int messageBytesMax,
        long queuedBytesMax,
        int requestsInFlightMax,
        int peersMax,
        int handshakesMax,
        Duration connectTimeout,
        Duration handshakeTimeout,
        Duration reconnectPauseMin,
        Duration reconnectPauseMax,
        Duration pingInterval,
        Duration silenceMax) {
    public static final LinkLimits DEFAULT = Description.defaults(LinkLimits::read);

    /** Its part of the section {@code net}. */
    public static LinkLimits read(Fields fields) {
        return new LinkLimits(
                fields.value("message-bytes-max", Kinds.SIZE, "64MiB", "The largest message between two nodes."),
                fields.value(
                        "queued-bytes-max",
                        Kinds.BYTES,
                        "256MiB",
                        "Maximum bytes queued for one node; beyond it, requests to it fail immediately."),
                fields.value(
                        "requests-in-flight-max",
                        Kinds.COUNT,
                        "16384",
                        "Maximum pending requests to one node, and concurrently handled requests from one node."),
                fields.value("peers-max", Kinds.COUNT, "1024", "Maximum number of known peers."),
                fields.value(
                        "handshakes-max",
                        Kinds.COUNT,
                        "256",
                        "Incoming connections whose handshake is not complete; more are closed."),
                fields.value("connect-timeout", Kinds.PERIOD, "2s", "TCP connect timeout."),
                fields.value("handshake-timeout", Kinds.PERIOD, "3s", "Timeout of the handshake with another node."),
                fields.value(
                        "reconnect-pause-min",
                        Kinds.PERIOD,
                        "20ms",
                        "Backoff after the first failed connection attempt; it doubles with each further one."),
                fields.value(
                        "reconnect-pause-max", Kinds.PERIOD, "1s", "Maximum backoff between two connection attempts."),
                fields.value(
                        "ping-interval", Kinds.PERIOD, "500ms", "How often the round trip to each node is measured."),
                fields.value(
                        "silence-max",
                        Kinds.PERIOD,
                        "4s",
                        "Idle timeout: a connection that receives nothing for this long is closed and reopened."));
    }

    public LinkLimits {
        new Checks()
                .unless(
                        reconnectPauseMin.compareTo(reconnectPauseMax) <= 0,
                        "net.reconnect-pause-max is " + reconnectPauseMax + ": it must be at least " + reconnectPauseMin
                                + " to suit net.reconnect-pause-min")
                .unless(
                        pingInterval.multipliedBy(2).compareTo(silenceMax) <= 0,
                        "net.silence-max is " + silenceMax + ": it must be at least " + pingInterval.multipliedBy(2)
                                + " to suit net.ping-interval")
                .done();
    }

    Limit messageBytes() {
        return new Limit("net.message-bytes-max", messageBytesMax);
    }

    Limit queuedBytes() {
        return new Limit("net.queued-bytes-max", queuedBytesMax);
    }

    Limit requestsInFlight() {
        return new Limit("net.requests-in-flight-max", requestsInFlightMax);
    }

    Limit peers() {
        return new Limit("net.peers-max", peersMax);
    }

    Limit handshakes() {
        return new Limit("net.handshakes-max", handshakesMax);
    }
}
