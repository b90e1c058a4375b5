package meridian.paxos;

import java.time.Duration;
import java.util.function.Consumer;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.base.Ticker;

/** A proposer's environment. It calls back on the proposer's thread, and never from within a call. */
public interface ProposerRuntime extends Clock, Ticker, Randomness {
    /** Returns the newest configuration that this node knows. It may be stale. */
    Configuration configuration();

    /** @param response is called once, with {@link Response.Unavailable} on timeout */
    void send(Request.Envelope envelope, Consumer<Response> response);

    void after(Duration delay, Runnable action);
}
