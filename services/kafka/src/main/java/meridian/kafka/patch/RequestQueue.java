package meridian.kafka.patch;

import java.lang.reflect.Field;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kafka.network.RequestChannel;
import meridian.server.PatchedLibrary;
import org.apache.kafka.network.BaseRequest;
import org.apache.kafka.network.Request;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the queue between Kafka's network threads and its request handlers, to see each request before it is handled. */
@SuppressWarnings("serial") // It is never serialized.
public final class RequestQueue extends ArrayBlockingQueue<BaseRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RequestQueue.class);
    private static final Field QUEUE = PatchedLibrary.field(RequestChannel.class, "requestQueue");

    private final RequestChannel channel;
    private final Optional<? extends Interceptor> links;
    private final Consumer<Request> beforeHandling;

    /** Sees each request on its network thread, before it is queued. */
    public interface Interceptor {
        /** Returns true if it has dropped the request, or will deliver it later. */
        boolean intercept(Request request, RequestChannel channel, Runnable deliver);
    }

    private RequestQueue(
            RequestChannel channel, Optional<? extends Interceptor> links, Consumer<Request> beforeHandling) {
        super(channel.queueSize());
        this.channel = channel;
        this.links = links;
        this.beforeHandling = beforeHandling;
    }

    /** To be called before the channel gets its first request. Its handlers poll with a timeout, and so find the new queue. */
    public static synchronized void install(
            RequestChannel channel, Optional<? extends Interceptor> links, Consumer<Request> beforeHandling) {
        if (!(PatchedLibrary.read(QUEUE, channel) instanceof RequestQueue)) {
            PatchedLibrary.write(QUEUE, channel, new RequestQueue(channel, links, beforeHandling));
        }
    }

    @Override
    public void put(BaseRequest next) throws InterruptedException {
        if (!(links.isPresent()
                && next instanceof Request request
                && links.get().intercept(request, channel, () -> deliver(request)))) {
            super.put(next);
        }
    }

    private void deliver(BaseRequest request) {
        try {
            super.put(request);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public @Nullable BaseRequest poll(long timeout, TimeUnit unit) throws InterruptedException {
        BaseRequest next = super.poll(timeout, unit);
        if (next instanceof Request request) {
            try {
                beforeHandling.accept(request);
            } catch (RuntimeException e) {
                // An exception here would end the handler's thread.
                LOG.warn("Failed to inspect a request", e);
            }
        }
        return next;
    }
}
