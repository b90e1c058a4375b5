package meridian.chaos.load.files;

import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocketFactory;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.KeyValueClient;
import meridian.chaos.load.Reply;
import meridian.command.Failure;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.S3Error;
import meridian.s3.Xml;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/**
 * Stores each value as an object whose bytes derive from it: small, large, or multipart. Other bytes read as an
 * unwritten value.
 */
record S3KeyValueClient(
        Endpoint node, Optional<SSLSocketFactory> tls, Supplier<AccessKey> key, Map<String, Bytes> valuesByEtag)
        implements KeyValueClient {
    static final ObjectName BUCKET = new ObjectName("chaos", "");
    private static final int PART = 5 << 20;

    S3Client client(Duration timeout) {
        return new S3Client(
                URI.create((tls.isPresent() ? "https://" : "http://") + node.port("files")), key.get(), tls, timeout);
    }

    private static List<byte[]> parts(Bytes value) {
        Random random = new Random(value.hashCode() * 0x9e3779b97f4a7c15L);
        int kind = random.nextInt(200);
        return (kind == 0 ? IntStream.of(PART, 100) : IntStream.of(100 + random.nextInt(kind < 5 ? 1 << 20 : 1 << 16)))
                .mapToObj(size -> {
                    byte[] bytes = new byte[size];
                    random.nextBytes(bytes);
                    return ByteBuffer.wrap(bytes).put(value.array()).array();
                })
                .toList();
    }

    private static boolean isMultipart(List<byte[]> parts) {
        return parts.size() > 1 || parts.getFirst().length % 4 == 0;
    }

    private static String etag(List<byte[]> parts) {
        MessageDigest md5 = Hashes.md5();
        parts.forEach(part -> md5.update(isMultipart(parts) ? Hashes.md5().digest(part) : part));
        return '"' + HexFormat.of().formatHex(md5.digest()) + (isMultipart(parts) ? "-" + parts.size() : "") + '"';
    }

    @Override
    public Reply<Output> request(Input request, Duration timeout) {
        S3Client s3 = client(timeout.multipliedBy(2));
        ObjectName name = BUCKET.with(request.key().toUtf8());
        try {
            // The timeout is random.
            return switch (request) {
                case Input.Get _ -> timeout.toMillis() % 4 == 1 ? list(s3, name) : get(s3, name);
                case Input.Put put -> put(s3, name, put.value(), Map.of());
                case Input.PutIfAbsent put -> put(s3, name, put.value(), Map.of("If-None-Match", "*"));
                case Input.CompareAndSet swap ->
                    put(s3, name, swap.value(), Map.of("If-Match", etag(parts(swap.expected()))));
                case Input.Delete _ ->
                    changed(s3.send("DELETE", name, Map.of(), Map.of("If-Match", "*"), S3Client.NO_BODY));
            };
        } catch (Failure e) {
            return new Reply.Never<>(e.toString());
        } catch (UncheckedIOException | S3Error.Raised e) {
            return e.getCause() instanceof ConnectException
                    ? new Reply.Never<>(e.toString())
                    : new Reply.Unknown<>(e.toString());
        }
    }

    private Bytes valueOf(String etag) {
        return valuesByEtag.getOrDefault(etag, Bytes.utf8("an unknown ETag"));
    }

    private Reply<Output> list(S3Client s3, ObjectName name) {
        return responded(new Output.Value(s3.objects(name)
                .filter(each -> each.text("Key").equals(name.key()))
                .findFirst()
                .map(each -> valueOf(each.text("ETag")))));
    }

    private Reply<Output> get(S3Client s3, ObjectName name) {
        S3Client.Response response = s3.send("GET", name, Map.of(), Map.of(), S3Client.NO_BODY);
        byte[] bytes = response.bytes();
        if (response.status() != 200 || bytes.length < response.length()) {
            return response.status() == 404
                    ? responded(new Output.Value(Optional.empty()))
                    : new Reply.Never<>("status " + response.status());
        }
        Bytes value = valueOf(response.etag());
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        parts(value).forEach(expected::writeBytes);
        return responded(new Output.Value(Optional.of(
                Arrays.equals(bytes, expected.toByteArray())
                        ? value
                        : Bytes.utf8("other bytes than those of " + value))));
    }

    private Reply<Output> put(S3Client s3, ObjectName name, Bytes value, Map<String, String> condition) {
        List<byte[]> parts = parts(value);
        valuesByEtag.put(etag(parts), value);
        if (!isMultipart(parts)) {
            return changed(s3.send("PUT", name, Map.of(), condition, parts.getFirst()));
        }
        String id = s3.call("POST", name, Map.of("uploads", ""), S3Client.NO_BODY)
                .xml()
                .text("UploadId");
        Xml all = new Xml("CompleteMultipartUpload");
        for (int i = 1; i <= parts.size(); i++) {
            all.child("Part")
                    .add("PartNumber", i)
                    .add(
                            "ETag",
                            s3.call(
                                            "PUT",
                                            name,
                                            Map.of("uploadId", id, "partNumber", Integer.toString(i)),
                                            parts.get(i - 1))
                                    .etag());
        }
        return changed(s3.send("POST", name, Map.of("uploadId", id), condition, all.document()));
    }

    private static Reply<Output> changed(S3Client.Response response) {
        String text = Bytes.wrap(response.bytes()).toUtf8();
        return switch (response.status()) {
            case 200, 204 -> responded(new Output.Changed(true));
            case 404, 412 -> responded(new Output.Changed(false));
            case 503 -> new Reply.Never<>(text);
            default -> new Reply.Unknown<>(text);
        };
    }

    /** There is no revision: the response time is the hint for the search. */
    private static Reply<Output> responded(Output response) {
        return new Reply.Responded<>(response, Machine.ticker().nanos());
    }

    @Override
    public void retryNow() {}

    @Override
    public void close() {}
}
