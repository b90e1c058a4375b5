package meridian.edge.proxy;

import java.util.concurrent.CompletionStage;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Answers requests that the gateway handles itself, before guards and routes. */
@FunctionalInterface
public interface BuiltInHandler {
    /** Returns the reply, or null if the request is not for this handler. It is called on an event loop. */
    @Nullable
    CompletionStage<Reply> handle(Request request);
}
