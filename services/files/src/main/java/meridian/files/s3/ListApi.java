package meridian.files.s3;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;

/** Lists of objects, versions and uploads. */
record ListApi(ObjectStore store) {
    private static final int PAGE_MAX = 1000;

    void objects(S3Request request) throws IOException {
        boolean second = request.parameter("list-type").equals("2");
        String token = request.parameter("continuation-token");
        S3Error.InvalidArgument.unless(
                token.length() % 2 == 0 && token.chars().allMatch(HexFormat::isHexDigit),
                "The continuation token is invalid.");
        String start = request.parameter(second ? "start-after" : "marker");
        String owner = request.bucket().owner();
        Xml result = Xml.result("ListBucketResult").add("Name", request.name.bucket());
        Optional<String> last = page(
                        request,
                        result,
                        "Keys",
                        store.listings()
                                .objects(query(
                                        request,
                                        token.isEmpty()
                                                ? start
                                                : Bytes.wrap(HexFormat.of().parseHex(token))
                                                        .toUtf8())),
                        (key, version) -> {
                            Xml entry = describe(result.child("Contents").add("Key", key), version);
                            if (!second || request.parameter("fetch-owner").equals("true")) {
                                entry.addUser("Owner", owner);
                            }
                        })
                .map(Listings.Item::key);
        if (second) {
            result.add(
                            "KeyCount",
                            result.all("Contents").size()
                                    + result.all("CommonPrefixes").size())
                    .addUnlessEmpty("ContinuationToken", token)
                    .addUnlessEmpty("StartAfter", encoded(request, start));
            last.ifPresent(key -> result.add(
                    "NextContinuationToken",
                    HexFormat.of().formatHex(Bytes.utf8(key).array())));
        } else {
            result.add("Marker", encoded(request, start))
                    .addUnlessEmpty("NextMarker", encoded(request, last.orElse("")));
        }
        request.respond(result);
    }

    void versions(S3Request request) throws IOException {
        String after = request.parameter("key-marker");
        String afterId = request.parameter("version-id-marker");
        Xml result = Xml.result("ListVersionsResult")
                .add("Name", request.name.bucket())
                .add("KeyMarker", encoded(request, after))
                .add("VersionIdMarker", afterId);
        page(
                        request,
                        result,
                        "Keys",
                        store.listings().versions(query(request, after), afterId),
                        (key, each) -> describe(
                                result.child(each.version().isMarker() ? "DeleteMarker" : "Version")
                                        .add("Key", key)
                                        .add("VersionId", each.version().id())
                                        .add("IsLatest", each.latest()),
                                each.version()))
                .ifPresent(last -> result.add("NextKeyMarker", encoded(request, last.key()))
                        .addUnlessEmpty(
                                "NextVersionIdMarker",
                                last.value().map(each -> each.version().id()).orElse("")));
        request.respond(result);
    }

    void uploads(S3Request request) throws IOException {
        String after = request.parameter("key-marker");
        String afterId = request.parameter("upload-id-marker");
        Xml result = Xml.result("ListMultipartUploadsResult")
                .add("Bucket", request.name.bucket())
                .add("KeyMarker", encoded(request, after))
                .add("UploadIdMarker", afterId);
        page(
                        request,
                        result,
                        "Uploads",
                        store.listings().uploads(query(request, after), afterId),
                        (key, upload) -> result.child("Upload")
                                .add("Key", key)
                                .add("UploadId", upload.id())
                                .add("Initiated", upload.initiated())
                                .add("StorageClass", ObjectHeaders.storageClass(upload.labels()))
                                .addUnlessEmpty("ChecksumAlgorithm", upload.algorithm())
                                .addUnlessEmpty("ChecksumType", MultipartApi.checksumType(upload)))
                .ifPresent(last -> result.add("NextKeyMarker", encoded(request, last.key()))
                        .addUnlessEmpty(
                                "NextUploadIdMarker",
                                last.value().map(each -> each.id().toString()).orElse("")));
        request.respond(result);
    }

    private static Listings.Query query(S3Request request, String after) {
        return new Listings.Query(
                request.name.with(request.parameter("prefix")), request.parameter("delimiter"), after);
    }

    /** Returns the last item if the page is truncated. */
    private static <T> Optional<Listings.Item<T>> page(
            S3Request request, Xml result, String what, Stream<Listings.Item<T>> all, BiConsumer<String, T> entry) {
        int most = request.number("max-" + what.toLowerCase(Locale.ROOT), PAGE_MAX, PAGE_MAX);
        List<Listings.Item<T>> items = all.limit(most + 1L).toList();
        boolean more = most > 0 && items.size() > most;
        result.add("Prefix", encoded(request, request.parameter("prefix")))
                .addUnlessEmpty("Delimiter", encoded(request, request.parameter("delimiter")))
                .add("Max" + what, most)
                .addUnlessEmpty("EncodingType", request.parameter("encoding-type"))
                .add("IsTruncated", more);
        items.stream()
                .limit(most)
                .forEach(item -> item.value().ifPresent(value -> entry.accept(encoded(request, item.key()), value)));
        items.stream()
                .limit(most)
                .filter(item -> item.value().isEmpty())
                .forEach(item -> result.child("CommonPrefixes").add("Prefix", encoded(request, item.key())));
        return more ? Optional.of(items.get(most - 1)) : Optional.empty();
    }

    private static Xml describe(Xml entry, ObjectVersion version) {
        entry.add("LastModified", version.modified());
        return version.isMarker()
                ? entry
                : entry.add("ETag", version.digests().quotedEtag())
                        .add("Size", version.size())
                        .add("StorageClass", ObjectHeaders.storageClass(version.labels()))
                        .addUnlessEmpty("ChecksumAlgorithm", version.digests().algorithm())
                        .addUnlessEmpty("ChecksumType", version.digests().checksumType());
    }

    private static String encoded(S3Request request, String key) {
        return request.parameter("encoding-type").equals("url") ? SigV4.encodePath(key) : key;
    }
}
