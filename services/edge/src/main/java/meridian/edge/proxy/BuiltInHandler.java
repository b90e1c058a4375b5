package meridian.edge.proxy;

import java.util.concurrent.CompletionStage;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** Requests that the gateway handles itself, before guards and routes. */
@FunctionalInterface
public interface BuiltInHandler {
    /** Null if the request is not its own. Called on an event loop. */
    @Nullable
    CompletionStage<Reply> handle(Request request);
}
