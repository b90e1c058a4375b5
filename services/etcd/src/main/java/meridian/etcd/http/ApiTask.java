package meridian.etcd.http;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Caller;
import meridian.api.Api;
import meridian.api.StoreReplies;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.ApiError;
import meridian.etcd.LargeRequests;
import meridian.etcd.Peer;
import meridian.etcd.UnfinishedRequests;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.CrossSite;
import meridian.server.Refusal;
import meridian.store.Reply;
import org.jspecify.annotations.Nullable;

/** A request for the administration API. It collects the body, identifies the caller as for etcd's API, and passes both on. */
final class ApiTask implements HttpTask {
    private final Api api;
    private final HttpRequest request;
    private final Metadata headers;
    private final JsonCall.Origin origin;
    private final JsonGateway gateway;
    private final UnfinishedRequests.Request unfinished;
    private ByteArrayOutputStream body = new ByteArrayOutputStream();
    private boolean served;
    private boolean ended;

    /** It is sent when the body has ended: a client that is still sending could lose an earlier response. */
    private @Nullable ApiError refusal;

    ApiTask(Api api, HttpRequest request, Metadata headers, JsonCall.Origin origin, JsonGateway gateway) {
        this.api = api;
        this.request = request;
        this.headers = headers;
        this.origin = origin;
        this.gateway = gateway;
        this.unfinished = gateway.unfinished().begin(0, origin.reply()::abort);
    }

    @Override
    public void take(ByteBuf part) {
        if (refusal != null) {
            return;
        }
        unfinished.grow(part.readableBytes());
        body.writeBytes(ByteBufUtil.getBytes(part));
        if (body.size() > gateway.messageBytesMax()) {
            refuse(Refusal.Code.INVALID, "A request has at most " + gateway.messageBytesMax() + " bytes.");
        } else if (body.size() > LargeRequests.UNTRUSTED_BYTES_MAX
                && gateway.large().refusal(origin.attributes(), headers).isPresent()) {
            refuse(
                    Refusal.Code.PERMISSION_DENIED,
                    "Permission denied: a request of this size needs a user with a role.");
        }
    }

    private void refuse(Refusal.Code code, String message) {
        refusal = new ApiError(code, message);
        body = new ByteArrayOutputStream();
    }

    @Override
    public void end() {
        unfinished.complete();
        String from = Peer.address(origin.attributes());
        boolean secure = origin.attributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
        // Unlike etcd's API, this one is read with GET, for which a page of the same origin sends no Origin header.
        if (CrossSite.isFromAnotherSite(request.headers(), !secure && new Address(from, 0).isLoopback())) {
            refuse(
                    Refusal.Code.PERMISSION_DENIED,
                    "Without TLS, name this machine as localhost or by its loopback address.");
        }
        if (refusal != null) {
            respond(refusal.response());
            return;
        }
        served = true;
        Bytes content = Bytes.wrap(body.toByteArray());
        body = new ByteArrayOutputStream();
        gateway.interceptor()
                .identify(origin.attributes(), headers)
                .thenCompose(reply ->
                        api.respond(AdminRequest.of(request, content, from, secure, Optional.empty()), callerOf(reply)))
                .exceptionally(failure -> Api.errorOf(failure).response())
                .thenAcceptAsync(this::respond, origin.loop());
    }

    /** The API refuses an unauthenticated caller, and audits that. */
    private static Caller callerOf(Reply<Caller> identified) {
        return identified instanceof Reply.Refused<Caller>
                ? Caller.UNAUTHENTICATED
                : StoreReplies.await(CompletableFuture.completedFuture(identified))
                        .value();
    }

    private void respond(AdminResponse response) {
        if (!ended) {
            // A client that does not read its response counts as one that does not finish its request.
            UnfinishedRequests.Request unsent = gateway.unfinished().begin(0, origin.reply()::abort);
            ChannelFuture written = origin.reply()
                    .whole(
                            HttpResponseStatus.valueOf(response.status()),
                            HttpReply.JSON,
                            response.body().toUtf8());
            written.addListener(_ -> unsent.complete());
            unsent.grow(response.body().length());
        }
    }

    @Override
    public void cancel() {
        unfinished.complete();
        ended = true;
    }

    @Override
    public boolean isServed() {
        return served;
    }
}
