package meridian.cache.cli;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.SocketFactory;
import meridian.base.Address;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.server.TlsFiles;
import picocli.CommandLine.Mixin;

/** Endpoint and credential options of a command. */
final class CacheOptions {
    private static final int PORT = 6379;

    @Mixin
    private final Remote remote;

    CacheOptions(Remote remote) {
        this.remote = remote;
    }

    /** To the first node that responds. */
    RespClient connect() {
        SocketFactory sockets = remote.tls().map(CacheOptions::secure).orElseGet(SocketFactory::getDefault);
        List<String> problems = new ArrayList<>();
        for (Address node : remote.listening("cache", PORT)) {
            try {
                RespClient client = new RespClient(sockets, node);
                login(client);

                client.request("client", "no-redirect", "on");
                return client;
            } catch (UncheckedIOException e) {
                problems.add(node + ": " + Objects.requireNonNull(e.getCause()).getMessage());
            }
        }
        throw new Failure("No node's cache can be reached: " + String.join("; ", problems));
    }

    private void login(RespClient client) {
        Optional<String> user = remote.user();
        Optional<String> token = remote.apiToken();
        if (user.isPresent()) {
            request(client, "auth", user.get(), token.orElseGet(() -> remote.password(user.get())));
        } else {
            token.ifPresent(secret -> request(client, "auth", secret));
        }
    }

    private static SocketFactory secure(Remote.ClientTls files) {
        try {
            return TlsFiles.clientSockets(files.authorities(), files.certificate(), files.key());
        } catch (IllegalArgumentException e) {
            throw new Failure("The certificates cannot be used: " + e.getMessage(), e);
        }
    }

    /** The arguments are text, not bytes. */
    static Object request(RespClient client, String... args) {
        List<String> bytes = new ArrayList<>();
        for (String word : args) {
            bytes.add(new String(word.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        }
        return checked(client.request(bytes.toArray(String[]::new)));
    }

    static Object checked(Object reply) {
        if (reply instanceof String text && text.startsWith("-")) {
            throw new Failure("The cache refused: " + text.substring(1));
        }
        return reply;
    }

    /** A single-string reply without its type prefix. */
    static String text(Object reply) {
        return new String(reply.toString().substring(1).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
