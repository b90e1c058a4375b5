package meridian.paxos;

import java.time.Duration;
import java.util.function.Consumer;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.base.Ticker;

/** The world of a proposer. It calls back on the proposer's thread, and never from within a call. */
public interface ProposerRuntime extends Clock, Ticker, Randomness {
    /** The newest that this node knows. It may be behind. */
    Configuration configuration();

    /** @param answer is called once, with {@link Response.Unavailable} if nothing comes in time */
    void send(Request.Envelope envelope, Consumer<Response> answer);

    void after(Duration delay, Runnable action);
}
