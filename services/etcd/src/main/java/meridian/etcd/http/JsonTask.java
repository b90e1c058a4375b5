package meridian.etcd.http;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import meridian.etcd.EtcdErrors;
import meridian.etcd.LargeRequests;
import meridian.etcd.UnfinishedRequests;
import org.jspecify.annotations.Nullable;

/** An HTTP request that calls a method. Streamed requests are forwarded as they arrive, others when complete. */
final class JsonTask implements HttpTask {
    private final JsonRoutes.Route route;
    private final Metadata headers;
    private final JsonCall.Origin origin;
    private final JsonGateway gateway;
    private final Runnable drained;
    private final JsonBody body;
    private @Nullable JsonCall<?, ?> call;
    private byte @Nullable [] request;
    private boolean refused;

    /** Sent when the body has ended: a client that is still sending could lose an earlier response. */
    private @Nullable Status deferredRefusal;

    private final UnfinishedRequests.Request unfinished;

    /** @param drained runs when queued parts of the request were consumed */
    JsonTask(JsonRoutes.Route route, Metadata headers, JsonCall.Origin origin, JsonGateway gateway, Runnable drained) {
        this.route = route;
        this.headers = headers;
        this.origin = origin;
        this.gateway = gateway;
        this.drained = drained;
        // Base64 adds a third, and hand-written JSON adds whitespace.
        this.body = new JsonBody(2 * gateway.messageBytesMax());
        this.unfinished = gateway.unfinished().begin(0, () -> origin.loop().execute(() -> refuse(EtcdErrors.TOO_SLOW)));
        if (route.takesStream()) {
            call = open();
        }
    }

    private JsonCall<?, ?> open() {
        return JsonCall.open(
                route.method(), route.names().getOutputType(), origin, headers, gateway.observer(), drained);
    }

    @Override
    public void take(ByteBuf part) {
        if (deferredRefusal != null) {
            return;
        }
        if (!route.takesStream()) {
            unfinished.grow(part.readableBytes());
        }
        orRefused(() -> {
            body.take(part).forEach(this::accept);
            if (!route.takesStream() && body.pendingBytes() > LargeRequests.UNTRUSTED_BYTES_MAX) {
                deferredRefusal =
                        gateway.large().refusal(origin.attributes(), headers).orElse(null);
            }
        });
    }

    @Override
    public void end() {
        unfinished.complete();
        if (deferredRefusal != null) {
            refuse(deferredRefusal);
        }
        orRefused(() -> {
            if (request == null) {
                body.end().forEach(this::accept);
            }
            JsonCall<?, ?> open = call;
            if (open == null) {
                byte[] message = request == null ? new byte[0] : message(request);
                open = open();
                call = open;
                open.offer(message);
            }
            open.complete();
        });
    }

    private void accept(byte[] json) {
        if (call != null) {
            unfinished.complete();
            call.offer(message(json));
        } else if (request == null) {
            request = json;
        }
    }

    private byte[] message(byte[] json) {
        if (json.length > LargeRequests.UNTRUSTED_BYTES_MAX) {
            gateway.large().refusal(origin.attributes(), headers).ifPresent(status -> {
                throw status.asRuntimeException();
            });
        }
        byte[] message = JsonText.parse(route.names().getInputType(), json);
        if (message.length > gateway.messageBytesMax()) {
            throw new JsonBody.TooLarge("grpc: received message larger than max (%d vs. %d)"
                    .formatted(message.length, gateway.messageBytesMax()));
        }
        return message;
    }

    private void orRefused(Runnable step) {
        if (refused) {
            return;
        }
        try {
            step.run();
        } catch (BadJson e) {
            // etcd's gateway does the same when it reads a stream.
            refuse((route.takesStream() ? Status.UNKNOWN : Status.INVALID_ARGUMENT).withDescription(e.getMessage()));
        } catch (StatusRuntimeException e) {
            refuse(e.getStatus());
        } catch (JsonBody.TooLarge e) {
            refuse(Status.RESOURCE_EXHAUSTED.withDescription(e.getMessage()));
        }
    }

    private void refuse(Status status) {
        if (refused) {
            return;
        }
        refused = true;
        unfinished.complete();
        if (call != null && !call.cancel()) {
            return;
        }
        HttpReply reply = origin.reply();
        if (reply.hasBegun()) {
            reply.part(JsonText.errorOfStream(status));
            reply.end();
        } else {
            reply.whole(HttpStatus.of(status.getCode()), HttpReply.JSON, JsonText.error(status));
        }
    }

    @Override
    public void cancel() {
        unfinished.complete();
        refused = true;
        if (call != null) {
            call.cancel();
        }
    }

    @Override
    public int waiting() {
        return call == null ? 0 : call.waiting();
    }

    @Override
    public boolean isServed() {
        return call != null;
    }
}
