package meridian.edge.guard;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Randomness;
import meridian.edge.request.Reply;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies credentials on a small thread pool, once for all concurrent requests, and caches successes. It stores no
 * credentials, only their HMAC under a secret key.
 */
final class CredentialVerifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialVerifier.class);
    private static final String HMAC = "HmacSHA256";
    private static final int KEY_BYTES = 32;
    private static final long IDLE_SECONDS = 10;

    private final int waitingMax;
    private final CredentialCache remembered;
    private final ConcurrentHashMap<Bytes, CompletableFuture<Optional<Reply>>> underWay = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads;
    private final ThreadLocal<Mac> hmacs;
    private final Reply busy = Reply.of(
            HttpResponseStatus.SERVICE_UNAVAILABLE, "Too many logins are being checked: try again in a moment.");
    private final Reply broken = Reply.of(
            HttpResponseStatus.SERVICE_UNAVAILABLE, "Logins cannot be checked at the moment: try again later.");

    /** The thread-local hash function must not outlive its guard, so it cannot be static. */
    @SuppressWarnings("ThreadLocalUsage")
    CredentialVerifier(String name, int rememberedMax, int threadsMax, int waitingMax, Randomness randomness) {
        this.waitingMax = waitingMax;
        this.remembered = new CredentialCache(rememberedMax);
        // At most waitingMax tasks reach this queue.
        this.threads = new ThreadPoolExecutor(
                threadsMax,
                threadsMax,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Tasks.threads("edge-" + name + "-"));
        threads.allowCoreThreadTimeOut(true);
        SecretKeySpec key = new SecretKeySpec(random(randomness), HMAC);
        this.hmacs = ThreadLocal.withInitial(() -> Hashes.hmac(key));
    }

    private static byte[] random(Randomness randomness) {
        ByteWriter key = new ByteWriter(KEY_BYTES);
        for (int i = 0; i < KEY_BYTES; i += Long.BYTES) {
            key.u64(randomness.nextLong());
        }
        return key.toArray();
    }

    /**
     * Null if they are cached as valid.
     *
     * @param sample starts the verification on the given threads
     */
    @Nullable
    CompletionStage<Optional<Reply>> verify(
            String credentials, long now, Function<Executor, CompletionStage<Verdict>> sample) {
        int epoch = remembered.epoch();
        Bytes digest = Bytes.wrap(hmacs.get().doFinal(credentials.getBytes(StandardCharsets.UTF_8)));
        if (remembered.knows(digest, now)) {
            return null;
        }
        CompletableFuture<Optional<Reply>> response = new CompletableFuture<>();
        CompletableFuture<Optional<Reply>> earlier = underWay.putIfAbsent(digest, response);
        if (earlier != null) {
            return earlier;
        }
        if (underWay.size() > waitingMax) {
            underWay.remove(digest);
            response.complete(Optional.of(busy));
            return response;
        }
        begin(sample).whenComplete((verdict, problem) -> {
            if (problem == null && verdict.refusal().isEmpty()) {
                remembered.remember(epoch, digest, verdict.until());
            }
            underWay.remove(digest);
            response.complete(problem == null ? verdict.refusal() : broken(problem));
        });
        return response;
    }

    private CompletionStage<Verdict> begin(Function<Executor, CompletionStage<Verdict>> sample) {
        try {
            return sample.apply(threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Optional<Reply> broken(Throwable problem) {
        LOG.warn("A login could not be checked, so it was refused", problem);
        return Optional.of(broken);
    }

    /** Clears the cache, since valid credentials may have become invalid. */
    void forgetAll() {
        remembered.forgetAll();
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
