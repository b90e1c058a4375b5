package meridian.files.s3;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.access.Permission;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Writes, copies, tags and deletes objects. */
record ObjectApi(ObjectStore objects, S3Access access, EncryptionApi sse) {
    private static final int DELETES_MAX = 1000;

    void put(S3Request request) throws IOException {
        S3Error.InvalidArgument.unless(!request.query.containsKey("partNumber"), "A part needs an uploadId.");
        ObjectMetadata labels = ObjectHeaders.labels(request.headers());
        Optional<CopySource> source = CopySource.of(request, access, objects);
        if (source.isPresent()) {
            ObjectVersion copy = copy(request, source.get(), labels);
            addHeaders(request, copy);
            request.respond(Xml.result("CopyObjectResult")
                    .add("LastModified", copy.modified())
                    .add("ETag", copy.digests().quotedEtag())
                    .addUnlessEmpty(copy.digests().element(), copy.digests().checksum())
                    .addUnlessEmpty("ChecksumType", copy.digests().checksumType()));
            return;
        }
        ObjectVersion version = sse.objects(request)
                .put(request.name, HashedPayload.of(request, Optional.empty()), labels, Conditions.ofWrite(request));
        addHeaders(request, version);
        request.addChecksumHeader(version.digests());
        if (!version.digests().algorithm().isEmpty()) {
            request.response().set("x-amz-checksum-type", version.digests().checksumType());
        }
        request.response().set("ETag", version.digests().quotedEtag());
        request.respond(200);
    }

    private void addHeaders(S3Request request, ObjectVersion written) {
        request.addVersionHeader(written);
        request.addExpirationHeader(request.bucket(), written);
    }

    /** Data is copied only into another bucket, for another checksum, or if a customer key is involved. */
    private ObjectVersion copy(S3Request request, CopySource source, ObjectMetadata given) throws IOException {
        Function<ObjectVersion, ObjectMetadata> labels = original -> {
            CopySource.check(request, original);
            return ObjectHeaders.ofCopy(
                    new ObjectMetadata(
                            (replaces(request, "metadata") ? given : original.labels()).headers(),
                            (replaces(request, "tagging") ? given : original.labels()).tags()),
                    given);
        };
        Optional<ChecksumKind> checksum =
                request.header("x-amz-checksum-algorithm").flatMap(ChecksumKind::parse);
        ObjectStore from = sse.sourceObjects(request);
        ObjectStore to = sse.objects(request);
        if (checksum.isEmpty()
                && !from.encryption().ofCustomer()
                && !to.encryption().ofCustomer()
                && source.name().bucket().equals(request.name.bucket())) {
            return objects.copy(source.name(), source.version(), request.name, labels, Conditions.ofWrite(request));
        }
        ObjectStore.Opened opened =
                from.open(source.name(), source.version(), (version, _) -> new ObjectStore.Span(0, version.size()));
        return to.put(
                request.name,
                CopySource.payload(
                        from,
                        opened,
                        checksum.or(() ->
                                ChecksumKind.parse(opened.version().digests().algorithm()))),
                labels.apply(opened.version()),
                Conditions.ofWrite(request));
    }

    private static boolean replaces(S3Request request, String what) {
        return request.header("x-amz-" + what + "-directive").equals(Optional.of("REPLACE"));
    }

    void delete(S3Request request) throws IOException {
        objects.delete(
                        request.name,
                        request.parameter("versionId"),
                        Conditions.ofDelete(
                                Conditions.ofWrite(request),
                                request.header("x-amz-if-match-size"),
                                request.header("x-amz-if-match-last-modified-time")),
                        ObjectLockApi.bypassesGovernance(request, access, request.name))
                .ifPresent(request::addVersionHeader);
        request.respond(204);
    }

    void deleteMany(S3Request request) throws IOException {
        Xml requested = Xml.parse(request.document());
        S3Error.MalformedXML.unless(
                requested.all("Object").size() <= DELETES_MAX, "One request deletes at most 1000 objects.");
        Xml result = Xml.result("DeleteResult");
        boolean quiet = requested.text("Quiet").equals("true");
        // The versions of one key are deleted in turn, since their transactions would conflict.
        Map<String, List<Xml>> byKey = requested.all("Object").stream()
                .collect(Collectors.groupingBy(object -> object.text("Key"), LinkedHashMap::new, Collectors.toList()));
        objects.meta()
                .map(
                        byKey.values().stream(),
                        versions -> versions.stream()
                                .map(object -> deleteOne(request, object, quiet, true))
                                .toList())
                .flatMap(List::stream)
                .toList()
                .forEach(report -> report.accept(result));
        request.respond(result);
    }

    private Consumer<Xml> deleteOne(S3Request request, Xml object, boolean quiet, boolean concurrent) {
        String id = object.text("VersionId");
        BiFunction<Xml, String, Xml> entry = (result, kind) ->
                result.child(kind).add("Key", object.text("Key")).addUnlessEmpty("VersionId", id);
        try {
            ObjectName name = request.name.with(object.text("Key"));
            S3Error.InvalidArgument.unless(!name.key().isEmpty(), "The key is missing.");
            S3Access.require(access.may(request.signed.caller(), Permission.Action.WRITE, name)
                    || BucketPolicy.allows(
                            objects.buckets().get(name.bucket()),
                            BucketPolicy.Action.DeleteObject.forVersion(id),
                            name.key(),
                            ""));
            Function<String, Optional<String>> given =
                    field -> object.texts(field).stream().findFirst();
            String marker = objects.delete(
                            name,
                            id,
                            Conditions.ofDelete(
                                    Conditions.ofWrite(given.apply("ETag"), Optional.empty()),
                                    given.apply("Size"),
                                    given.apply("LastModifiedTime")),
                            ObjectLockApi.bypassesGovernance(request, access, name))
                    .filter(ObjectVersion::isMarker)
                    .map(ObjectVersion::id)
                    .orElse("");
            return quiet
                    ? _ -> {}
                    : result -> entry.apply(result, "Deleted")
                            .addUnlessEmpty("DeleteMarker", marker.isEmpty() ? "" : "true")
                            .addUnlessEmpty("DeleteMarkerVersionId", marker);
        } catch (S3Error.Raised e) {
            if (concurrent && e.error() == S3Error.SlowDown) {
                // Copies of one body conflict with each other, so this one is repeated after the others.
                return result -> deleteOne(request, object, quiet, false).accept(result);
            }
            return result ->
                    entry.apply(result, "Error").add("Code", e.error()).add("Message", String.valueOf(e.getMessage()));
        }
    }

    void tags(S3Request request) throws IOException {
        Xml result = Xml.result("Tagging");
        Xml set = result.child("TagSet");
        objects.get(request.name, request.parameter("versionId"))
                .labels()
                .tags()
                .forEach((key, value) -> set.child("Tag").add("Key", key).add("Value", value));
        request.respond(result);
    }

    void tag(S3Request request) throws IOException {
        objects.tag(request.name, request.parameter("versionId"), ObjectHeaders.tags(Xml.parse(request.document())));
        request.respond(200);
    }

    void untag(S3Request request) throws IOException {
        objects.tag(request.name, request.parameter("versionId"), Map.of());
        request.respond(204);
    }
}
