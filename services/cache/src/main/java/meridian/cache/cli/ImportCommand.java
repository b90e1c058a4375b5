package meridian.cache.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Formats;
import meridian.command.Failure;
import meridian.command.ProgressBar;
import meridian.command.Text;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description =
                "Copies the keys of a running Redis or Valkey, with their TTLs. Keys of the same name are replaced.",
        footer = {
            "",
            "The source's password is in the URL, or in REDISCLI_AUTH. For a Redis cluster, import from each primary.",
            "",
            "Examples:",
            "  meridian cache import redis://old.example.org",
            "  meridian cache import rediss://anna@old.example.org:6380/0 --match 'session:*'"
        })
final class ImportCommand extends CacheCommand {
    private static final int REDIS_PORT = 6379;
    private static final int ERRORS_SHOWN = 20;
    private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+)");

    @Parameters(
            paramLabel = "URL",
            description =
                    "redis://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE], or rediss:// for TLS (default: all databases).")
    private String location = "";

    @Option(names = "--match", paramLabel = "PATTERN", description = "Only the keys that match this glob pattern.")
    private String match = "*";

    @Option(
            names = "--source-cacert",
            paramLabel = "FILE",
            description = "PEM file with the CA certificates of the source.")
    private @Nullable Path authorities;

    private long copied;
    private long failed;

    @Override
    void run(RespClient cache) {
        URI url = parse(location)
                .orElseThrow(() -> new Failure(
                        "Expected a URL such as redis://HOST:6379/0, with special characters percent-encoded."));
        try (RespClient source = connect(url);
                ProgressBar progress = screen.progressBar()) {
            logIn(source, url);
            long evicted = evictions(cache);
            Map<String, Long> databases = new TreeMap<>();
            String info = checked(source.request("info", "keyspace")).toString();
            if (!info.startsWith("$")) {
                throw new Failure("The source is not a Redis server.");
            }
            DATABASE.matcher(info)
                    .results()
                    .filter(found -> url.getPath().matches("/?|/" + found.group(1)))
                    .forEach(found -> databases.put(found.group(1), Long.parseLong(found.group(2))));
            long total = databases.values().stream().mapToLong(Long::longValue).sum();
            databases
                    .keySet()
                    .forEach(number -> copyDatabase(
                            source, cache, number, () -> progress.show(Math.min(copied + failed, total), total)));
            progress.erase();
            screen.print("Imported " + Formats.count(copied, "key") + ".");
            if (failed > 0 || evictions(cache) > evicted) {
                throw new Failure(
                        failed > 0
                                ? "Failed to import " + Formats.count(failed, "key") + "."
                                : "The cache has evicted keys meanwhile: raise cache.memory, and import again.");
            }
        } catch (IOException | UncheckedIOException e) {
            throw new Failure(
                    "A connection failed after " + Formats.count(copied, "key") + ": " + e.getMessage()
                            + ". The cache closes it if a value exceeds cache.request-bytes-max.",
                    e);
        }
    }

    /** Drops the parser's message, which would show the password. */
    private static Optional<URI> parse(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> url.getHost() != null
                            && String.valueOf(url.getScheme()).matches("rediss?")
                            && url.getPath().matches("/?\\d*"));
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private RespClient connect(URI url) throws IOException {
        int port = url.getPort() < 0 ? REDIS_PORT : url.getPort();
        if (url.getScheme().equals("redis")) {
            return new RespClient(new Socket(url.getHost(), port));
        }
        SSLSocket socket = (SSLSocket)
                (authorities == null ? SSLSocketFactory.getDefault() : TlsFiles.clientSockets(authorities, null, null))
                        .createSocket(url.getHost(), port);
        SSLParameters verified = socket.getSSLParameters();
        verified.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(verified);
        return new RespClient(socket);
    }

    private void logIn(RespClient source, URI url) {
        String[] login = Objects.requireNonNullElse(url.getUserInfo(), "").split(":", 2);
        (login.length > 1
                        ? Optional.of(login[1])
                        : context.passwords().environment().apply("REDISCLI_AUTH"))
                .map(ImportCommand::bytes)
                .ifPresent(password -> checked(
                        login[0].isEmpty()
                                ? source.request("auth", password)
                                : source.request("auth", bytes(login[0]), password)));
    }

    private void copyDatabase(RespClient source, RespClient cache, String number, Runnable progress) {
        checked(source.request("select", number));
        CacheOptions.request(cache, "select", number);
        String cursor = "0";
        do {
            List<?> page = (List<?>) checked(source.request("scan", cursor, "match", bytes(match), "count", "200"));
            cursor = content(page.getFirst());
            copy(
                    source,
                    cache,
                    ((List<?>) page.getLast())
                            .stream().map(ImportCommand::content).toList());
            progress.run();
        } while (!cursor.equals("0"));
    }

    /** Pipelined on both sides, with one value in memory at a time. */
    private void copy(RespClient source, RespClient cache, List<String> keys) {
        keys.forEach(key -> List.of("dump", "pttl").forEach(command -> source.send(command, key)));
        List<String> sent = new ArrayList<>();
        for (String key : keys) {
            Object dump = checked(source.read());
            long ttl = Long.parseLong(content(checked(source.read())));
            if (!dump.equals(RespClient.NOTHING) && (ttl > 0 || ttl == -1)) {
                cache.send("restore", key, Long.toString(Math.max(0, ttl)), content(dump), "replace");
                sent.add(key);
            }
        }
        for (String key : sent) {
            Object reply = cache.read();
            if (reply.equals("+OK")) {
                copied++;
            } else if (++failed <= ERRORS_SHOWN) {
                screen.remark(Text.printable(key + ": " + content(reply)));
            }
        }
    }

    /** Of the first shard; 0 for a user who may not see it. */
    private static long evictions(RespClient cache) {
        return Pattern.compile("evicted_keys:(\\d+)")
                .matcher(cache.request("info", "stats").toString())
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    private static Object checked(Object reply) {
        if (reply instanceof String text && text.startsWith("-")) {
            throw new Failure("The source refused: " + Text.printable(content(text)));
        }
        return reply;
    }

    private static String content(Object reply) {
        return reply.toString().substring(1);
    }

    private static String bytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
