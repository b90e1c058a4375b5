package meridian.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import meridian.access.AccessKey;
import meridian.base.Backoff;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.server.HttpCall;

/** A minimal S3 client for commands, backups and tiered storage: each request is a presigned URL.
 *
 * @param attempts for each request that fails on the network or with a temporary error of the server
 */
public record S3Client(
        URI endpoint, String region, AccessKey key, Optional<SSLSocketFactory> tls, Duration timeout, int attempts) {
    public static final byte[] NO_BODY = {};
    public static final String TOKEN_HEADER = "x-meridian-token";
    public static final int PART_BYTES = 8 << 20;
    private static final int PARTS_MAX = 10_000;
    private static final Set<Integer> TEMPORARY_ERRORS = Set.of(408, 429, 500, 502, 503, 504);
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), Machine.randomness());

    /** Creates a client for a provider without regions. It never retries. */
    public S3Client(URI endpoint, AccessKey key, Optional<SSLSocketFactory> tls, Duration timeout) {
        this(endpoint, SigV4.ANY_REGION, key, tls, timeout, 1);
    }

    /** @param etag with its quotes; empty if there is none */
    public record Response(int status, String etag, long length, InputStream body) {
        public byte[] bytes() {
            try (body) {
                return body.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** @throws Failure with the server's error, unless it succeeded */
        Response orFail(ObjectName name) {
            if (status < 300) {
                return this;
            }
            try {
                Xml error = xml();
                throw new Failure("s3://" + name + ": " + error.text("Message") + " (" + error.text("Code") + ")");
            } catch (S3Error.Raised e) {
                throw new Failure("s3://" + name + ": status " + status, e);
            }
        }

        public Xml xml() {
            return Xml.parse(Bytes.wrap(bytes()).toUtf8());
        }
    }

    /** Requests a token's access key from a node. A Meridian extension; not for other providers. */
    public S3Client withKeyOf(String token) {
        Xml key = send(endpoint + "/?access-key", "POST", Map.of(TOKEN_HEADER, token), NO_BODY)
                .orFail(new ObjectName("", ""))
                .xml();
        return new S3Client(
                endpoint,
                region,
                new AccessKey(key.text("AccessKeyId"), key.text("SecretAccessKey")),
                tls,
                timeout,
                attempts);
    }

    public String url(String method, ObjectName name, Map<String, String> query, Duration expires) {
        return SigV4.presign(
                key,
                region,
                method,
                endpoint,
                name,
                query,
                Instant.ofEpochMilli(Machine.clock().unixMillis()),
                expires);
    }

    public Response send(
            String method, ObjectName name, Map<String, String> query, Map<String, String> headers, byte[] body) {
        return send(url(method, name, query, Duration.ofHours(2)), method, headers, body);
    }

    public static String contentType(String name) {
        return Objects.requireNonNullElse(URLConnection.guessContentTypeFromName(name), "application/octet-stream");
    }

    private Response send(String url, String method, Map<String, String> headers, byte[] body) {
        for (int attempt = 1; mayRetry(attempt); attempt++) {
            try {
                Response response = sendOnce(url, method, headers, body);
                if (!TEMPORARY_ERRORS.contains(response.status)) {
                    return response;
                }
                response.bytes();
            } catch (UncheckedIOException _) {
                // Only the error of the last attempt is reported.
            }
            LockSupport.parkNanos(BACKOFF.pause(attempt).toNanos());
        }
        return sendOnce(url, method, headers, body);
    }

    private boolean mayRetry(int attempt) {
        return attempt < attempts && !Thread.currentThread().isInterrupted();
    }

    private Response sendOnce(String url, String method, Map<String, String> headers, byte[] body) {
        try {
            HttpCall call = new HttpCall(method, url, timeout);
            headers.forEach(call::header);
            // With a fixed length the JDK neither copies the body nor repeats the request by itself.
            HttpCall.Response response = method.equals("GET")
                    ? call.open(tls)
                    : call.body(contentType(URI.create(url).getRawPath()), body)
                            .open(tls, http -> http.setFixedLengthStreamingMode(body.length));
            return new Response(
                    response.status(),
                    response.header("ETag").orElse(""),
                    response.header("Content-Length").map(Long::valueOf).orElse(-1L),
                    response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(endpoint + ": " + e.getMessage(), e);
        }
    }

    /** @throws Failure with the node's error, unless it succeeded */
    public Response call(String method, ObjectName name, Map<String, String> query, byte[] body) {
        return send(
                        method,
                        name,
                        query,
                        Map.of(
                                "Content-MD5",
                                Base64.getEncoder().encodeToString(Hashes.md5().digest(body))),
                        body)
                .orFail(name);
    }

    /** @param progress receives the number of bytes sent */
    public void upload(Disk disk, Path file, ObjectName name, LongConsumer progress) {
        long size = disk.size(file);
        if (size <= PART_BYTES) {
            call("PUT", name, Map.of(), disk.read(file)).bytes();
            return;
        }
        String id = call("POST", name, Map.of("uploads", ""), NO_BODY).xml().text("UploadId");
        Xml parts = new Xml("CompleteMultipartUpload");
        int step = (int) Math.max(PART_BYTES, Math.ceilDiv(size, PARTS_MAX));
        try {
            for (long at = 0; at < size; at += step) {
                String number = Long.toString(at / step + 1);
                Response part =
                        call("PUT", name, Map.of("uploadId", id, "partNumber", number), disk.read(file, at, step));
                parts.child("Part").add("PartNumber", number).add("ETag", part.etag());
                part.bytes();
                progress.accept(Math.min(size, at + step));
            }
            // AWS may respond with 200 first, and report an error in the body.
            Xml result =
                    call("POST", name, Map.of("uploadId", id), parts.document()).xml();
            if (result.text("ETag").isEmpty()) {
                throw new Failure("s3://" + name + ": " + result.text("Message"));
            }
        } catch (Failure | UncheckedIOException e) {
            try {
                send("DELETE", name, Map.of("uploadId", id), Map.of(), NO_BODY).bytes();
            } catch (UncheckedIOException too) {
                e.addSuppressed(too);
            }
            throw e;
        }
    }

    public Stream<Xml> pages(ObjectName prefix, String delimiter) {
        Function<String, Xml> page = token -> {
            Map<String, String> query = new HashMap<>(Map.of(
                    "list-type", "2", "prefix", prefix.key(), "delimiter", delimiter, "continuation-token", token));
            query.values().removeIf(String::isEmpty);
            return call("GET", prefix.with(""), query, NO_BODY).xml();
        };
        return Stream.iterate(
                        Optional.of(page.apply("")),
                        Optional::isPresent,
                        last -> last.map(each -> each.text("NextContinuationToken"))
                                .filter(token -> !token.isEmpty())
                                .map(page))
                .map(Optional::orElseThrow);
    }

    public Stream<Xml> objects(ObjectName prefix) {
        return pages(prefix, "").flatMap(page -> page.all("Contents").stream());
    }
}
