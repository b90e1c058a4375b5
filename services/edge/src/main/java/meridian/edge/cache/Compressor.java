package meridian.edge.cache;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.encoder.Encoder;
import com.github.luben.zstd.Zstd;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import meridian.edge.http.Encoding;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compresses stored bodies, once for each encoding, on a thread of its own. */
final class Compressor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Compressor.class);
    private static final int LENGTH_MIN = 256;
    private static final int QUEUE_MAX = 64;
    private static final int BROTLI_QUALITY = 5;
    private static final int ZSTD_LEVEL = 6;
    private static final Pattern TEXT = Pattern.compile(
            "(?i)(text/[^;]+|application/(json|javascript|xml|wasm|x-ndjson)|[^;]+\\+(json|xml)|font/(ttf|otf))\\s*(;.*)?");

    private final BufferBudget budget;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(QUEUE_MAX), Tasks.threads("edge-compress"));

    Compressor(BufferBudget budget) {
        this.budget = budget;
    }

    /** @param length -1 if it is unknown */
    static boolean isCompressible(HttpHeaders headers, long length) {
        return (length < 0 || length >= LENGTH_MIN)
                && !headers.contains(HttpHeaderNames.CONTENT_ENCODING)
                && TEXT.matcher(headers.get(HttpHeaderNames.CONTENT_TYPE, "")).matches()
                && !headers.containsValue(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_TRANSFORM, true);
    }

    /**
     * Completes with nothing if the body is to be sent as it is.
     *
     * @param body complete and whole
     * @param onAdded is called when the body has become heavier
     */
    CompletableFuture<Optional<Body>> compress(Body body, Encoding encoding, Runnable onAdded) {
        try {
            return body.encoded(encoding, () -> {
                CompletableFuture<Optional<Body>> result = new CompletableFuture<>();
                // Keeps the body charged to the budget if it is evicted meanwhile.
                Body.Reader pin = body.open();
                try {
                    thread.execute(() -> {
                        result.complete(compress(Objects.requireNonNull(body.content()), encoding));
                        onAdded.run();
                        pin.close();
                    });
                } catch (RejectedExecutionException e) {
                    pin.close();
                    throw e;
                }
                return result;
            });
        } catch (RejectedExecutionException _) {
            // A later request tries again.
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private Optional<Body> compress(byte[] content, Encoding encoding) {
        try {
            byte[] compressed = switch (encoding) {
                case BR -> brotli(content);
                case ZSTD -> Zstd.compress(content, ZSTD_LEVEL);
                case GZIP -> gzip(content);
            };
            return compressed.length < content.length ? Optional.of(new Body(budget, compressed)) : Optional.empty();
        } catch (IOException | RuntimeException | LinkageError e) {
            // Two of them need a native library, which not every platform has.
            LOG.debug("Failed to compress with {}", encoding.coding(), e);
            return Optional.empty();
        }
    }

    private static byte[] brotli(byte[] content) throws IOException {
        Brotli4jLoader.ensureAvailability();
        return Encoder.compress(content, new Encoder.Parameters().setQuality(BROTLI_QUALITY));
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(content);
        }
        return compressed.toByteArray();
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
