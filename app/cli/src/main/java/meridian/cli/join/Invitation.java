package meridian.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.node.pki.Authority;
import meridian.raft.Failures;
import meridian.server.Json;

/**
 * A TLS server for one join. A request is the token's secret, a length byte and a public key; the response is JSON. A
 * request without a key gets the configuration, and the first one with a key gets the certificates.
 */
final class Invitation implements AutoCloseable {
    static final String TLS = "TLSv1.3";
    static final String CONFIGURATION = "configuration";
    static final String ERROR = "error";
    static final int CONNECTIONS_MAX = 32;
    private static final int CONNECTIONS_PER_ADDRESS_MAX = 4;
    static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(30);

    private final String configuration;
    private final Function<PublicKey, JsonNode> admission;
    private final SSLContext tls;
    private final ServerSocket listener;
    private final InvitationToken token;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean valid = new AtomicBoolean(true);
    private final CompletableFuture<InetAddress> outcome = new CompletableFuture<>();

    /** @param admission adds the member and returns its certificates; called at most once */
    Invitation(Address address, String configuration, Function<PublicKey, JsonNode> admission) {
        this.configuration = configuration;
        this.admission = admission;
        Authority identity = Authority.create("meridian invitation");
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        keys.updateIdentityCredentials(new X509Certificate[] {identity.certificate()}, identity.key());
        try {
            tls = SSLContext.getInstance(TLS);
            tls.init(new KeyManager[] {keys}, null, null);
            // On all interfaces: a machine's own name often resolves to loopback.
            listener = new ServerSocket(address.port());
        } catch (IOException | GeneralSecurityException e) {
            throw new Failure("Cannot listen on port " + address.port() + " (--address): " + e.getMessage(), e);
        }
        token = new InvitationToken(
                new Address(address.host(), listener.getLocalPort()),
                InvitationToken.pinOf(identity.certificate()),
                Bytes.wrap(Machine.randomness().nextBytes(InvitationToken.SECRET_BYTES)));
    }

    InvitationToken token() {
        return token;
    }

    /** Returns the address that used the token; throws {@link Failure} if it expired, or the join failed. */
    InetAddress serve(Duration timeToLive) throws InterruptedException {
        CompletableFuture.delayedExecutor(timeToLive.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> invalidate("the token expired"));
        Thread.startVirtualThread(this::accept);
        try {
            return outcome.get();
        } catch (ExecutionException e) {
            throw new Failure("No node joined: " + Failures.message(e) + ". Run this command again.", e);
        }
    }

    private void invalidate(String reason) {
        if (valid.getAndSet(false)) {
            outcome.completeExceptionally(new Failure(reason));
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                long ofAddress = connections.stream()
                        .map(Socket::getInetAddress)
                        .filter(socket.getInetAddress()::equals)
                        .count();
                if (connections.size() < CONNECTIONS_MAX && ofAddress < CONNECTIONS_PER_ADDRESS_MAX) {
                    connections.add(socket);
                    Thread.startVirtualThread(() -> handle(socket));
                } else {
                    closeQuietly(socket);
                }
            }
        } catch (IOException e) {
            invalidate(Failures.message(e));
        }
    }

    private void handle(Socket socket) {
        // A read timeout would not stop a client that sends one byte at a time.
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        var _ = finished.completeOnTimeout(false, CONNECTION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> closeQuietly(socket));
        try (SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(socket, null, true)) {
            secure.setEnabledProtocols(new String[] {TLS});
            respond(secure);
        } catch (IOException _) {
            // A broken request must not end the invitation.
        } finally {
            finished.complete(true);
            connections.remove(socket);
        }
    }

    private void respond(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (!MessageDigest.isEqual(token.secret().array(), in.readNBytes(InvitationToken.SECRET_BYTES))) {
            send(socket, Json.object().put(ERROR, "The token is wrong."));
            return;
        }
        byte[] key = new byte[in.readUnsignedByte()];
        in.readFully(key);
        if (key.length == 0 && valid.get()) {
            send(socket, Json.object().put(CONFIGURATION, configuration));
        } else if (valid.getAndSet(false)) {
            admit(socket, key);
        } else {
            send(socket, Json.object().put(ERROR, "The token is used or expired."));
        }
    }

    private void admit(Socket socket, byte[] key) throws IOException {
        try {
            send(socket, admission.apply(KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key))));
            outcome.complete(socket.getInetAddress());
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            try {
                send(socket, Json.object().put(ERROR, "The join failed, and needs a new token: " + e.getMessage()));
            } finally {
                outcome.completeExceptionally(e);
            }
        }
    }

    private static void send(Socket socket, JsonNode response) throws IOException {
        socket.getOutputStream().write(Bytes.utf8(response.toString()).array());
        socket.shutdownOutput();
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // It is not used again.
        }
    }

    @Override
    public void close() {
        invalidate("the token was revoked");
        closeQuietly(listener);
        connections.forEach(Invitation::closeQuietly);
    }
}
