package meridian.files.s3;

import java.io.IOException;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.files.meta.BodyEncryption;
import meridian.files.meta.BodyPart;
import meridian.files.meta.Manifest;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;

/** GetObject and HeadObject. */
record DownloadApi(ObjectStore objects, EncryptionApi sse) {
    static final DateTimeFormatter HTTP_TIME = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);
    private static final Pattern RANGE = Pattern.compile("bytes=(?:(\\d{1,18})-(\\d{0,18})|-(\\d{1,18}))");

    void get(S3Request request) throws IOException {
        ObjectStore keyed = sse.objects(request);
        ObjectStore.Opened opened = open(keyed, request);
        ObjectVersion version = opened.version();
        ObjectStore.Span span = opened.span();
        S3Access.require(!request.needsPublicAcl || AclApi.isPublic(version));
        boolean modified = Conditions.ofRead(request, "", version);
        describe(request, opened);
        if (!modified) {
            request.respond(304);
            return;
        }
        addChecksum(request, opened);
        if (request.parameter("versionId").isEmpty()) {
            request.addExpirationHeader(request.bucket(), version);
        }
        boolean partial = version.size() > 0
                && wanted(request, version, opened.manifest()).isPresent();
        if (partial) {
            request.response()
                    .set("Content-Range", "bytes " + span.from() + "-" + (span.to() - 1) + "/" + version.size());
        }
        request.exchange.respond(partial ? 206 : 200, span.to() - span.from(), keyed.read(opened));
    }

    private static ObjectStore.Opened open(ObjectStore objects, S3Request request) {
        ObjectName name = request.isAnonymous() ? Website.page(request.bucket(), request) : request.name;
        String id = request.parameter("versionId");
        try {
            return objects.open(
                    name,
                    id,
                    (version, manifest) ->
                            wanted(request, version, manifest).orElse(new ObjectStore.Span(0, version.size())));
        } catch (S3Error.Raised e) {
            objects.find(name, id).ifPresent(request::addVersionHeader);
            throw e;
        }
    }

    private static Optional<ObjectStore.Span> wanted(S3Request request, ObjectVersion version, Manifest manifest) {
        if (!request.query.containsKey("partNumber")) {
            boolean same = request.header("if-range")
                    .map(seen -> seen.equals(version.digests().quotedEtag())
                            || seen.equals(HTTP_TIME.format(version.modified())))
                    .orElse(true);
            return request.header("range").filter(_ -> same).flatMap(range -> span(range, version.size()));
        }
        int number = request.number("partNumber", 0, Integer.MAX_VALUE);
        List<Manifest.Extent> parts =
                version.isMultipart() ? manifest.extents() : List.of(new Manifest.Extent(1, 0, version.size()));
        S3Error.InvalidPartNumber.unless(number >= 1 && number <= parts.size(), "The object has no such part.");
        return Optional.of(new ObjectStore.Span(
                parts.get(number - 1).from(), parts.get(number - 1).to()));
    }

    /** Empty unless the header is a single range. */
    static Optional<ObjectStore.Span> span(String range, long size) {
        Matcher numbers = RANGE.matcher(range);
        if (!numbers.matches()) {
            return Optional.empty();
        }
        boolean suffix = numbers.group(3) != null;
        long from = suffix ? Math.max(0, size - Long.parseLong(numbers.group(3))) : Long.parseLong(numbers.group(1));
        long to = suffix || numbers.group(2).isEmpty() ? size : Math.min(size, Long.parseLong(numbers.group(2)) + 1);
        S3Error.InvalidRange.unless(from < size, "The object ends before the range.");
        return from < to ? Optional.of(new ObjectStore.Span(from, to)) : Optional.empty();
    }

    private static void describe(S3Request request, ObjectStore.Opened opened) {
        ObjectVersion version = opened.version();
        request.response()
                .set("Content-Type", "application/octet-stream")
                .set("Accept-Ranges", "bytes")
                .set("ETag", version.digests().quotedEtag())
                .set("Last-Modified", HTTP_TIME.format(version.modified()));
        version.labels()
                .withHeader(AclApi.HEADER, "")
                .withHeader(BodyEncryption.KEY_CHECK, "")
                .headers()
                .forEach(request.response()::set);
        ObjectHeaders.KEPT.stream()
                .filter(name -> request.query.containsKey("response-" + name))
                .forEach(name -> request.response().set(name, request.parameter("response-" + name)));
        request.addVersionHeader(version);
        if (!version.labels().tags().isEmpty()) {
            request.response()
                    .set("x-amz-tagging-count", version.labels().tags().size());
        }
        if (isOnePart(request, version)) {
            request.response()
                    .set("x-amz-mp-parts-count", opened.manifest().extents().size());
        }
    }

    private static boolean isOnePart(S3Request request, ObjectVersion version) {
        return version.isMultipart() && request.query.containsKey("partNumber");
    }

    /** Only with a body: clients verify it against these headers. */
    private static void addChecksum(S3Request request, ObjectStore.Opened opened) {
        ObjectVersion version = opened.version();
        if (request.header("x-amz-checksum-mode").isPresent()
                && request.header("range").isEmpty()
                && !version.digests().algorithm().isEmpty()) {
            request.response().set("x-amz-checksum-type", version.digests().checksumType());
            (isOnePart(request, version)
                            ? opened.parts().values().stream().map(BodyPart::digests)
                            : Stream.of(version.digests()))
                    .forEach(request::addChecksumHeader);
        }
    }
}
