package meridian.files.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import meridian.base.Hashes;
import meridian.files.meta.Digests;
import meridian.files.meta.Payload;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.server.streaming.BulkInput;

/** Computes the ETag and checksum of the data read. */
public final class HashedPayload extends BulkInput implements Payload {
    private static final long BYTES_MAX = 5L << 30;

    private final InputStream in;
    private final long sizeMax;
    private final Optional<ChecksumKind> kind;
    private final Optional<MessageDigest> checksum;
    private final MessageDigest md5 = Hashes.md5();
    private final ObjLongConsumer<Digests> check;
    private long size;

    /** @param check gets digests and size at the end, and throws if they are wrong */
    HashedPayload(InputStream in, long sizeMax, Optional<ChecksumKind> kind, ObjLongConsumer<Digests> check) {
        S3Error.EntityTooLarge.unless(sizeMax <= BYTES_MAX, "One request carries at most 5 GiB: upload in parts.");
        this.in = in;
        this.sizeMax = sizeMax;
        this.kind = kind;
        this.checksum = kind.map(ChecksumKind::begin);
        this.check = check;
    }

    /**
     * The body of a request, in any of the five SigV4 forms.
     *
     * @param wanted is computed even if the client sends none
     */
    static Payload of(S3Request request, Optional<ChecksumKind> wanted) {
        String form = request.header("x-amz-content-sha256").orElse(SigV4.UNSIGNED);
        boolean chunked = form.startsWith("STREAMING-");
        Map<String, String> trailers = new HashMap<>();
        InputStream in = decode(request, form, trailers);
        long size = S3Request.number(request.header(chunked ? "x-amz-decoded-content-length" : "content-length")
                .orElseThrow(() -> S3Error.MissingContentLength.because("The content length is required.")));
        Optional<ChecksumKind> sent = sentChecksum(request);
        S3Error.InvalidRequest.unless(
                sent.isEmpty() || wanted.isEmpty() || sent.equals(wanted),
                "The upload was created with another checksum algorithm.");
        return new HashedPayload(in, size, sent.or(() -> wanted), (digests, read) -> {
            S3Error.IncompleteBody.unless(read == size, "The body is shorter than its declared length.");
            S3Error.XAmzContentSHA256Mismatch.unless(
                    !(in instanceof DigestInputStream signed)
                            || HexFormat.of()
                                    .formatHex(signed.getMessageDigest().digest())
                                    .equals(form),
                    "The body is not the one that was signed.");
            request.header("content-md5")
                    .ifPresent(given -> S3Error.BadDigest.unless(
                            given.equals(Base64.getEncoder()
                                    .encodeToString(HexFormat.of().parseHex(digests.etag()))),
                            "The body does not match Content-MD5."));
            sent.map(ChecksumKind::header)
                    .ifPresent(name -> S3Error.BadDigest.unless(
                            request.header(name)
                                    .orElse(trailers.getOrDefault(name, ""))
                                    .equals(digests.checksum()),
                            "The body does not match " + name + "."));
        });
    }

    public static Payload of(byte[] body) {
        return of(new ByteArrayInputStream(body), body.length);
    }

    public static Payload of(InputStream body, long size) {
        return new HashedPayload(body, size, Optional.empty(), (_, _) -> {});
    }

    private static InputStream decode(S3Request request, String form, Map<String, String> trailers) {
        InputStream raw = request.exchange.body();
        return switch (form) {
            case SigV4.UNSIGNED -> raw;
            case "STREAMING-UNSIGNED-PAYLOAD-TRAILER" -> new AwsChunked(raw, Optional.empty(), "", trailers);
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD", "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER" ->
                new AwsChunked(raw, request.signed.key(), request.signed.signature(), trailers);
            default -> {
                S3Error.NotImplemented.unless(
                        !form.startsWith("STREAMING-"), "Chunks are signed with HMAC-SHA256, or not at all.");
                yield new DigestInputStream(raw, ChecksumKind.SHA256.begin());
            }
        };
    }

    /** The checksum of CompleteMultipartUpload is the object's, not the request body's. */
    private static Optional<ChecksumKind> sentChecksum(S3Request request) {
        if (request.method.equals("POST") && request.query.containsKey("uploadId")) {
            return Optional.empty();
        }
        return request.header("x-amz-trailer")
                .flatMap(name -> ChecksumKind.parse(name.substring(name.lastIndexOf('-') + 1)))
                .or(() -> Stream.of(ChecksumKind.values())
                        .filter(each -> request.header(each.header()).isPresent())
                        .findFirst());
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = length == 0 ? 0 : in.read(into, offset, length);
        if (count > 0) {
            size += count;
            md5.update(into, offset, count);
            checksum.ifPresent(each -> each.update(into, offset, count));
        }
        return count;
    }

    @Override
    public InputStream bytes() {
        return this;
    }

    @Override
    public long sizeMax() {
        return sizeMax;
    }

    @Override
    public Digests finish() throws IOException {
        S3Error.EntityTooLarge.unless(in.read() < 0, "The body is too long.");
        Digests digests = new Digests(
                HexFormat.of().formatHex(md5.digest()),
                kind.map(ChecksumKind::name).orElse(""),
                checksum.map(each -> Base64.getEncoder().encodeToString(each.digest()))
                        .orElse(""));
        check.accept(digests, size);
        return digests;
    }
}
