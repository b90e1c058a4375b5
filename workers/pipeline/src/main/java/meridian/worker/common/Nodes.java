package meridian.worker.common;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Backoff;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.pipeline.WorkerApi;
import meridian.server.JdkTls;

/** Sends HTTP requests to one of the nodes, and continues with the next one when that fails. */
public final class Nodes {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int ATTEMPTS = 10;
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), Machine.randomness());

    private final List<WorkerApi.Node> nodes;
    private final Optional<SSLSocketFactory> tls;
    private final AtomicInteger current = new AtomicInteger();

    /** It throws if another attempt may succeed. */
    public interface Request<T> {
        T send(WorkerApi.Node node, Optional<SSLSocketFactory> tls) throws IOException;
    }

    /** Each instance begins with a random node of the pipeline's region, which spreads the tasks over them. */
    public Nodes(WorkerApi.Environment environment) {
        nodes = new ArrayList<>(environment.nodes());
        Collections.shuffle(nodes);
        nodes.sort(Comparator.comparing(node -> !node.isNear()));
        tls = trust(environment).map(SSLContext::getSocketFactory);
    }

    /** Returns a context that trusts the CAs of the nodes besides the JVM's own, or empty if the nodes have none. */
    public static Optional<SSLContext> trust(WorkerApi.Environment environment) {
        if (environment.authorities().isEmpty()) {
            return Optional.empty();
        }
        try {
            List<Certificate> all = new ArrayList<>(JdkTls.defaultAuthorities());
            all.addAll(CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(
                            Bytes.utf8(environment.authorities()).array())));
            return Optional.of(JdkTls.trusting(all));
        } catch (GeneralSecurityException | IOException e) {
            throw new PipelineException("Failed to read flow.authorities", e);
        }
    }

    public <T> T send(Request<T> request) throws IOException {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return sendOnce(request);
            } catch (IOException _) {
                LockSupport.parkNanos(BACKOFF.pause(attempt).toNanos());
            }
        }
        return sendOnce(request);
    }

    private <T> T sendOnce(Request<T> request) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the task was cancelled");
        }
        int index = current.get();
        try {
            return request.send(nodes.get(index), tls);
        } catch (IOException | UncheckedIOException e) {
            current.compareAndSet(index, (index + 1) % nodes.size());
            throw new IOException(e.getMessage(), e);
        } catch (PipelineException e) {
            // A node that is behind refuses a new token.
            current.compareAndSet(index, (index + 1) % nodes.size());
            throw e;
        }
    }
}
