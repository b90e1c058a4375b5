package meridian.files.s3;

import java.io.IOException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Hashes;
import meridian.files.chunk.Uid;
import meridian.files.meta.BodyPart;
import meridian.files.meta.Digests;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Payload;
import meridian.files.meta.Upload;
import meridian.files.meta.Uploads;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;

/** Multipart upload operations. */
record MultipartApi(ObjectStore objects, S3Access access, EncryptionApi sse) {
    private static final String FULL_OBJECT = "FULL_OBJECT";
    private static final String COMPOSITE = "COMPOSITE";
    private static final Pattern SOURCE_RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})");
    private static final int PAGE_MAX = 1000;

    /** Empty without a checksum. */
    static String checksumType(Upload upload) {
        return upload.algorithm().isEmpty() ? "" : upload.fullObject() ? FULL_OBJECT : COMPOSITE;
    }

    private static Xml result(String name, S3Request request) {
        return Xml.result(name).add("Bucket", request.name.bucket()).add("Key", request.name.key());
    }

    private Upload upload(S3Request request) {
        Upload upload = objects.uploads().get(request.name, request.parameter("uploadId"));
        // Another user's upload may replace an object.
        S3Access.require(!request.createsOnly || upload.initiator().equals(request.user()));
        return upload;
    }

    void create(S3Request request) throws IOException {
        Optional<ChecksumKind> kind = request.header("x-amz-checksum-algorithm").flatMap(ChecksumKind::parse);
        boolean full = request.header("x-amz-checksum-type")
                .map(FULL_OBJECT::equals)
                .orElse(kind.equals(Optional.of(ChecksumKind.CRC64NVME)));
        S3Error.InvalidRequest.unless(
                !full || kind.filter(ChecksumKind::isCrc).isPresent(), "A full-object checksum must be a CRC.");
        Upload upload = sse.objects(request)
                .uploads()
                .create(
                        request.name,
                        ObjectHeaders.labels(request.headers()),
                        kind.map(ChecksumKind::name).orElse(""),
                        full,
                        request.user());
        kind.ifPresent(each -> request.response()
                .set("x-amz-checksum-algorithm", each.name())
                .set("x-amz-checksum-type", checksumType(upload)));
        request.respond(result("InitiateMultipartUploadResult", request).add("UploadId", upload.id()));
    }

    void part(S3Request request) throws IOException {
        Upload upload = upload(request);
        Optional<ChecksumKind> kind = ChecksumKind.parse(upload.algorithm());
        ObjectStore from = sse.sourceObjects(request);
        Optional<Payload> copied = CopySource.of(request, access, objects)
                .map(source -> CopySource.payload(from, open(from, request, source), kind));
        BodyPart part = sse.objects(request)
                .uploads()
                .putPart(
                        upload,
                        request.number("partNumber", 0, Integer.MAX_VALUE),
                        copied.orElseGet(() -> HashedPayload.of(request, kind)));
        if (copied.isPresent()) {
            request.respond(describe(Xml.result("CopyPartResult"), part));
            return;
        }
        request.response().set("ETag", part.digests().quotedEtag());
        request.addChecksumHeader(part.digests());
        request.respond(200);
    }

    private static ObjectStore.Opened open(ObjectStore objects, S3Request request, CopySource source) {
        return objects.open(source.name(), source.version(), (version, _) -> {
            CopySource.check(request, version);
            return request.header("x-amz-copy-source-range")
                    .map(range -> sourceRange(range, version.size()))
                    .orElse(new ObjectStore.Span(0, version.size()));
        });
    }

    /** Unlike the range of a download, it is never shortened. */
    private static ObjectStore.Span sourceRange(String range, long size) {
        Matcher bounds = SOURCE_RANGE.matcher(range);
        S3Error.InvalidArgument.unless(bounds.matches(), "A range must be bytes=FIRST-LAST.");
        long first = Long.parseLong(bounds.group(1));
        long last = Long.parseLong(bounds.group(2));
        S3Error.InvalidArgument.unless(
                first <= last && last < size, "Range specified is not valid for source object of size: " + size);
        return new ObjectStore.Span(first, last + 1);
    }

    private static Xml describe(Xml entry, BodyPart part) {
        return entry.add("LastModified", Instant.ofEpochMilli(part.writtenMillis()))
                .add("ETag", part.digests().quotedEtag())
                .addUnlessEmpty(part.digests().element(), part.digests().checksum());
    }

    void parts(S3Request request) throws IOException {
        Upload upload = upload(request);
        request.respond(page(
                result("ListPartsResult", request)
                        .add("UploadId", upload.id())
                        .add("StorageClass", ObjectHeaders.storageClass(upload.labels()))
                        .addUnlessEmpty("ChecksumAlgorithm", upload.algorithm())
                        .addUnlessEmpty("ChecksumType", checksumType(upload)),
                upload.id(),
                name -> Optional.ofNullable(request.query.get(name))));
    }

    private Xml page(Xml result, Uid body, Function<String, Optional<String>> option) {
        int after =
                Math.clamp(S3Request.number(option.apply("part-number-marker").orElse("0")), 0, Uploads.PARTS_MAX);
        int most = Math.clamp(S3Request.number(option.apply("max-parts").orElse("1000")), 1, PAGE_MAX);
        List<BodyPart> parts = objects.uploads().parts(body, after, most + 1);
        result.add("PartNumberMarker", after)
                .add("MaxParts", most)
                .add("IsTruncated", parts.size() > most)
                .add(
                        "NextPartNumberMarker",
                        parts.stream()
                                .limit(most)
                                .mapToInt(BodyPart::number)
                                .max()
                                .orElse(0));
        parts.stream()
                .limit(most)
                .forEach(part -> describe(
                        result.child("Part").add("PartNumber", part.number()).add("Size", part.size()), part));
        return result;
    }

    void attributes(S3Request request) throws IOException {
        ObjectStore.Opened opened = sse.objects(request)
                .open(request.name, request.parameter("versionId"), (_, _) -> new ObjectStore.Span(0, 0));
        ObjectVersion version = opened.version();
        Xml result = Xml.result("GetObjectAttributesResponse")
                .add("ETag", version.digests().etag())
                .add("ObjectSize", version.size())
                .add("StorageClass", ObjectHeaders.storageClass(version.labels()));
        if (!version.digests().algorithm().isEmpty()) {
            result.child("Checksum")
                    .addUnlessEmpty(
                            version.digests().element(), version.digests().checksum())
                    .add("ChecksumType", version.digests().checksumType());
        }
        if (version.isMultipart()) {
            page(
                    result.child("ObjectParts")
                            .add("PartsCount", opened.manifest().extents().size()),
                    version.body(),
                    name -> request.header("x-amz-" + name));
        }
        request.addVersionHeader(version);
        request.response().set("Last-Modified", DownloadApi.HTTP_TIME.format(version.modified()));
        request.respond(result);
    }

    /** Idempotent, for a client that has lost the response and retries. */
    void complete(S3Request request) throws IOException {
        NavigableMap<Integer, String> etags = new TreeMap<>();
        for (Xml part : Xml.parse(request.document()).all("Part")) {
            int number = Integer.parseInt(part.text("PartNumber"));
            S3Error.InvalidPartOrder.unless(
                    etags.ceilingKey(number) == null, "Parts must be listed in ascending order.");
            etags.put(number, part.text("ETag").replace("\"", ""));
        }
        S3Error.MalformedXML.unless(!etags.isEmpty(), "An object needs at least one part.");
        ObjectVersion version = objects.find(request.name, "")
                .filter(done -> done.body().toString().equals(request.parameter("uploadId"))
                        && done.digests().etag().equals(etag(etags.values())))
                .orElseGet(() -> {
                    Upload upload = upload(request);
                    return objects.uploads()
                            .complete(
                                    upload,
                                    etags,
                                    parts -> new Digests(
                                            etag(etags.values()), upload.algorithm(), checksum(request, upload, parts)),
                                    Conditions.ofWrite(request));
                });
        request.addVersionHeader(version);
        sse.describe(request, version.labels());
        request.addExpirationHeader(request.bucket(), version);
        request.respond(result("CompleteMultipartUploadResult", request)
                .add("Location", SigV4.encodePath(request.path))
                .add("ETag", version.digests().quotedEtag())
                .addUnlessEmpty(version.digests().element(), version.digests().checksum())
                .addUnlessEmpty("ChecksumType", version.digests().checksumType()));
    }

    private static String etag(Collection<String> ofParts) {
        return HexFormat.of().formatHex(Hashes.md5().digest(HexFormat.of().parseHex(String.join("", ofParts)))) + "-"
                + ofParts.size();
    }

    /** Throws if the checksum or the size differs from the client's. */
    private static String checksum(S3Request request, Upload upload, List<BodyPart> parts) {
        request.header("x-amz-mp-object-size")
                .ifPresent(size -> S3Error.InvalidRequest.unless(
                        S3Request.number(size)
                                == parts.stream().mapToLong(part -> part.size()).sum(),
                        "The parts do not add up to x-amz-mp-object-size."));
        return ChecksumKind.parse(upload.algorithm())
                .map(kind -> {
                    MessageDigest composite = kind.begin();
                    byte[] full = new byte[0];
                    for (BodyPart part : parts) {
                        byte[] own = Base64.getDecoder().decode(part.digests().checksum());
                        composite.update(own);
                        full = upload.fullObject() ? kind.combine(full, own, part.size()) : full;
                    }
                    String checksum =
                            Base64.getEncoder().encodeToString(upload.fullObject() ? full : composite.digest());
                    request.header(kind.header())
                            .ifPresent(given -> S3Error.BadDigest.unless(
                                    given.split("-", 2)[0].equals(checksum),
                                    "The parts do not match " + kind.header() + "."));
                    return upload.fullObject() ? checksum : checksum + "-" + parts.size();
                })
                .orElse("");
    }

    void abort(S3Request request) throws IOException {
        Upload upload = upload(request);
        Conditions.requireTime(request.header("x-amz-if-match-initiated-time"), upload.initiated());
        objects.uploads().abort(upload);
        request.respond(204);
    }
}
