package meridian.edge.acme;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.edge.socket.KeyFiles;
import meridian.server.CertifiedKey;
import meridian.server.Tasks;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.toolbox.JoseUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a certificate current in two files, which listeners reload as they do any others. Every gateway polls the
 * store. When the certificate there is missing or has a third of its lifetime left, the one that gets the lease orders
 * a new one.
 */
public final class AcmeCertificate implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeCertificate.class);
    static final String CHALLENGES = "/.well-known/acme-challenge/";
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{16,128}");
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /** Longer than an order takes. If it expires earlier, two are placed, which is harmless. */
    private static final Duration LEASE = Duration.ofMinutes(5);
    /** The backoff grows fourfold: Let's Encrypt allows five failed validations of a name per hour. */
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(15);

    private static final Duration BACKOFF_MAX = Duration.ofHours(1);
    private static final int RENEW_AT_FRACTION_LEFT = 3;

    private final AcmeConfig config;
    private final AcmeStore store;
    private final Environment ports;
    private final KeyFiles files;
    private final Thread thread = Tasks.service("edge-acme", this::run);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Optional<KeyPair> account = Optional.empty();
    private volatile Optional<X509Certificate> current = Optional.empty();
    private volatile String error = "";
    private volatile boolean skipsBackoff;
    private String installed = "";

    /**
     * The lease for ordering, which after a failure is the backoff of all gateways.
     *
     * @param until in Unix milliseconds
     * @param holder random
     */
    private record Lease(long until, long holder, int failures, String error) {
        static Lease parse(Optional<String> text) {
            String[] parts = text.orElse("0 0 0 ").split(" ", 4);
            return new Lease(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2]), parts[3]);
        }

        String text() {
            return until + " " + holder + " " + failures + " " + error;
        }
    }

    /**
     * @param expires of the certificate; empty until there is one
     * @param error of the last order, if it failed
     */
    public record Status(Optional<Instant> expires, String error) {}

    /** @throws IllegalArgumentException if the folder cannot be written */
    AcmeCertificate(AcmeConfig config, AcmeStore store, Path folder, Environment ports) {
        this.config = config;
        this.store = store;
        this.ports = ports;
        this.files = new KeyFiles(folder.resolve("certificate.pem"), folder.resolve("key.pem"));
        try {
            ports.disk().createPrivateFolder(folder);
            if (!hasUsableFiles()) {
                write(Pem.placeholder());
            }
        } catch (GeneralSecurityException | UncheckedIOException e) {
            throw new IllegalArgumentException("acme: cannot write to " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Those of the previous run are served until the store is available, or a certificate for other domains is issued. */
    private boolean hasUsableFiles() {
        try {
            CertifiedKey.parse(
                    Bytes.wrap(ports.disk().read(files.certificate())),
                    Bytes.wrap(ports.disk().read(files.key())));
            return true;
        } catch (GeneralSecurityException | UncheckedIOException _) {
            return false;
        }
    }

    /** To be called once the listeners answer challenges. Further calls have no effect. */
    synchronized void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    public AcmeConfig config() {
        return config;
    }

    public KeyFiles files() {
        return files;
    }

    /** Ends the backoff after a failed order, because its cause may be gone. */
    public void retry() {
        skipsBackoff = true;
    }

    public Status status() {
        return new Status(current.map(certificate -> certificate.getNotAfter().toInstant()), error);
    }

    /** The response to a challenge depends only on its token and the account (RFC 8555, 8.3). */
    CompletionStage<Reply> answer(Request request) {
        String token = request.path().substring(CHALLENGES.length());
        return CompletableFuture.completedFuture(account.filter(
                        _ -> TOKEN.matcher(token).matches())
                .map(keys ->
                        Base64.getUrlEncoder().withoutPadding().encodeToString(JoseUtils.thumbprint(keys.getPublic())))
                .map(thumbprint -> new Reply(
                        HttpResponseStatus.OK,
                        new DefaultHttpHeaders()
                                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM),
                        Bytes.utf8(token + "." + thumbprint)))
                .orElseGet(() -> Reply.of(HttpResponseStatus.NOT_FOUND, "No such challenge.")));
    }

    private void run() {
        try {
            do {
                try {
                    poll();
                } catch (GeneralSecurityException | RuntimeException e) {
                    LOG.atLevel(error.isEmpty() && closed.getCount() > 0 ? Level.WARN : Level.DEBUG)
                            .log("Failed to update the ACME certificate; retrying: {}", e.toString());
                    error = String.valueOf(e.getMessage());
                }
            } while (!closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private void poll() throws GeneralSecurityException, InterruptedException {
        if (account.isEmpty()) {
            String name = "account-" + config.accountId();
            String fresh = Pem.bundle(Pem.newKeyPair());
            account = Optional.of(Pem.keyPair(
                    store.get(name).orElseGet(() -> store.update(name, known -> known.orElse(fresh)))));
        }
        if (!installAndCheckDue()) {
            error = "";
            return;
        }
        Lease seen = Lease.parse(store.get(leaseName()));
        error = seen.error;
        long now = ports.clock().unixMillis();
        boolean endsBackoff = skipsBackoff && seen.holder == 0 && seen.failures > 0;
        skipsBackoff = false;
        if (seen.until > now && !endsBackoff) {
            return;
        }
        long holder = ports.randomness().nextLong();
        Lease lease = Lease.parse(Optional.of(store.update(leaseName(), known -> {
            Lease before = Lease.parse(known);
            return (before.until > now && !(endsBackoff && before.equals(seen))
                            ? before
                            : new Lease(now + LEASE.toMillis(), holder, before.failures, before.error))
                    .text();
        })));
        if (lease.holder == holder) {
            // The update has caught up with the store, where another gateway may just have put a certificate.
            Lease next = installAndCheckDue() ? order(lease) : new Lease(0, 0, 0, "");
            store.update(leaseName(), _ -> next.text());
        }
    }

    private Lease order(Lease lease) throws InterruptedException {
        try {
            String bundle = new AcmeOrder(config, account.orElseThrow(), ports.disk()).place();
            store.update(certificateName(), _ -> bundle);
            LOG.info("Obtained a certificate for {}", config.domains());
            // A clock that is far ahead finds even a new certificate due, and must not order again at once.
            return new Lease(ports.clock().unixMillis() + LEASE.toMillis(), 0, 0, "");
        } catch (AcmeException | GeneralSecurityException | IOException | RuntimeException e) {
            long backoff = (long)
                    Math.min(BACKOFF_MIN.toMillis() * Math.pow(4, lease.failures), (double) BACKOFF_MAX.toMillis());
            String reason = e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause());
            LOG.warn(
                    "Failed to obtain a certificate for {}; retrying in {} s: {}",
                    config.domains(),
                    TimeUnit.MILLISECONDS.toSeconds(backoff),
                    reason);
            return new Lease(ports.clock().unixMillis() + backoff, 0, lease.failures + 1, reason);
        }
    }

    /** Installs the store's certificate, and returns whether a new one is needed. */
    private boolean installAndCheckDue() throws GeneralSecurityException {
        Optional<String> bundle = store.get(certificateName());
        if (bundle.isPresent() && !bundle.get().equals(installed)) {
            X509Certificate certificate = CertifiedKey.certificates(Bytes.utf8(Pem.publicPart(bundle.get())))
                    .getFirst();
            write(bundle.get());
            installed = bundle.get();
            current = Optional.of(certificate);
        }
        return current.map(certificate -> {
                    Instant end = certificate.getNotAfter().toInstant();
                    Duration lifetime =
                            Duration.between(certificate.getNotBefore().toInstant(), end);
                    return ports.clock().unixMillis()
                            >= end.minus(lifetime.dividedBy(RENEW_AT_FRACTION_LEFT))
                                    .toEpochMilli();
                })
                .orElse(true);
    }

    private void write(String bundle) {
        ports.disk()
                .replace(Map.of(
                        files.key(),
                        Bytes.utf8(Pem.privatePart(bundle)).array(),
                        files.certificate(),
                        Bytes.utf8(Pem.publicPart(bundle)).array()));
    }

    private String certificateName() {
        return "certificate-" + config.certificateId();
    }

    private String leaseName() {
        return "lease-" + config.certificateId();
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
    }
}
