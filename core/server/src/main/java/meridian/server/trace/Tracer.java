package meridian.server.trace;

import meridian.base.Durations;
import org.jspecify.annotations.Nullable;

/**
 * Starts spans. Without a tracer nothing is traced and no OpenTelemetry class is loaded. It never blocks, except on
 * close.
 */
public interface Tracer extends AutoCloseable {
    /** The header of W3C Trace Context. */
    String TRACEPARENT = "traceparent";

    /** Starts the span of a request that this process serves, as a child of the sender's span. */
    Span begin(String name, @Nullable String traceparent);

    /** Flushes pending spans. */
    @Override
    void close();

    /** An in-flight request. */
    interface Span {
        /** Returns the header to propagate downstream. */
        String traceparent();

        boolean isSampled();

        Span with(String attribute, String value);

        Span with(String attribute, long value);

        /** Adds the intervals that have ended since its start as child spans, if its tracer records the node's own work. */
        default void addSteps(String name, Durations steps) {}

        void end(boolean failed);
    }
}
