package meridian.edge.purge;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.base.Bytes;
import meridian.cluster.Rpc;
import meridian.edge.cache.CacheConfig;
import meridian.edge.cache.CacheRequest;
import meridian.edge.cache.CachedResponse;
import meridian.edge.cache.Purge;
import meridian.edge.guard.ClusterUsers;
import meridian.edge.proxy.BuiltInHandler;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** Handles requests with the method PURGE, which need a bearer token. */
public record PurgeHandler(CacheConfig config, Optional<ClusterUsers> users, Purger purger, AuditTrail audit)
        implements BuiltInHandler {
    private static final HttpMethod PURGE = HttpMethod.valueOf("PURGE");
    private static final String BEARER = "Bearer ";
    private static final String DENIED = "PURGE needs a bearer token that may purge.";
    private static final String SOFT = "soft-purge";
    private static final Rpc.Codec<PurgeResult> JSON = Rpc.Codec.json(PurgeResult.class);

    /** @throws IllegalArgumentException if roles are configured, and there are no users */
    public PurgeHandler {
        if (!config.purgeRoles().isEmpty() && users.isEmpty()) {
            throw new IllegalArgumentException(
                    "cache.purge-roles needs the cluster's users: run the gateway in a node");
        }
    }

    @Override
    public @Nullable CompletionStage<Reply> handle(Request request) {
        if (!request.method().equals(PURGE)) {
            return null;
        }
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        Optional<String> token = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? Optional.of(authorization.substring(BEARER.length()).strip())
                : Optional.empty();
        if (token.filter(this::isAllowed).isEmpty()) {
            auditDenied(request, token);
            return CompletableFuture.completedFuture(
                    Reply.of(HttpResponseStatus.UNAUTHORIZED, DENIED).with(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer"));
        }
        try {
            Purge purge = parse(request);
            return Tasks.supply(() -> run(purge));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(
                    Reply.of(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage())));
        }
    }

    /** Without the query, which may contain a secret. */
    private void auditDenied(Request request, Optional<String> token) {
        audit.record(new AuditEntry(
                users.flatMap(all -> token.flatMap(all::of))
                        .map(ClusterUsers.User::name)
                        .orElse(""),
                request.client().address().getAddress().getHostAddress(),
                "Edge/PURGE",
                request.target().host() + request.target().path(),
                AuditEntry.Outcome.REFUSED,
                DENIED));
    }

    private boolean isAllowed(String token) {
        return config.purgeToken()
                        .filter(known -> MessageDigest.isEqual(
                                Bytes.utf8(token).array(), Bytes.utf8(known).array()))
                        .isPresent()
                || users.flatMap(all -> all.of(token))
                        .filter(user -> !Collections.disjoint(user.roles(), config.purgeRoles()))
                        .isPresent();
    }

    /** The request's tags if it has any; otherwise its URL, which is a prefix if it ends with a star. */
    private static Purge parse(Request request) {
        boolean soft = request.headers().contains(SOFT, "1", false)
                || request.headers().contains(SOFT, "true", true);
        if (CachedResponse.hasTagHeader(request.headers())) {
            return Purge.parse(List.of(), List.of(), CachedResponse.tagsIn(request.headers()), soft);
        }
        return Purge.parse(List.of(CacheRequest.url(request.target())), List.of(), List.of(), soft);
    }

    private Reply run(Purge purge) {
        try {
            PurgeResult result = purger.purge(purge);
            return new Reply(
                    result.complete() ? HttpResponseStatus.OK : HttpResponseStatus.GATEWAY_TIMEOUT,
                    new DefaultHttpHeaders().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON),
                    Bytes.wrap(JSON.encode().apply(result)));
        } catch (Refusal e) {
            return Reply.of(HttpResponseStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }
}
