package meridian.time.ntp;

import java.util.Optional;
import meridian.time.Exchange;

/** The result of a request. */
public sealed interface Reply {
    /** Returns a short reason why it is unusable; empty if it is usable. */
    String errorMessage();

    /** Returns whether it came from the server, usable or not. */
    default boolean isOfServer() {
        return true;
    }

    /** Returns whether polling stops. Earlier samples must then expire. */
    default boolean isLast() {
        return false;
    }

    /**
     * A valid response.
     *
     * @param earlier the previous exchange, now with its precise transmit time
     * @param mark by which the server finds this response again, for interleaved mode
     */
    public record Response(Exchange exchange, Optional<Exchange> earlier, long mark, boolean kernelStamps)
            implements Reply {
        public Response(Exchange exchange, boolean kernelStamps) {
            this(exchange, Optional.empty(), 0, kernelStamps);
        }

        @Override
        public String errorMessage() {
            return "";
        }
    }

    /** NTP's kiss-o'-death, with a four-letter code. */
    record Kiss(String code) implements Reply {
        boolean slower() {
            return code.equals("RATE");
        }

        boolean never() {
            return code.equals("DENY") || code.equals("RSTR");
        }

        @Override
        public boolean isLast() {
            return never();
        }

        @Override
        public String errorMessage() {
            if (slower()) {
                return "it requests a lower polling rate";
            }
            return (never() ? "it denies us access" : "it has no answer for us") + " (" + code + ")";
        }
    }

    /** The server responded without a usable time. */
    record Useless(String errorMessage) implements Reply {}

    /** No server is left to poll. */
    record Gone(String errorMessage) implements Reply {
        @Override
        public boolean isOfServer() {
            return false;
        }

        @Override
        public boolean isLast() {
            return true;
        }
    }

    /** The packet is not a response to our request; the real one may still arrive. */
    record Foreign(String reason) implements Reply {
        @Override
        public String errorMessage() {
            return "the packet was not a response to our request: " + reason;
        }

        @Override
        public boolean isOfServer() {
            return false;
        }
    }

    /** The request timed out. */
    record Silence() implements Reply {
        @Override
        public String errorMessage() {
            return "no answer";
        }

        @Override
        public boolean isOfServer() {
            return false;
        }
    }

    /** The request could not be sent, or the server was reported unreachable. */
    record Unreachable(String errorMessage) implements Reply {
        @Override
        public boolean isOfServer() {
            return false;
        }
    }
}
