package meridian.files.s3;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Permission;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Bucket operations. */
record BucketApi(ObjectStore objects, S3Access access, ObjectLockApi locks) {
    private static final int PAGE_MAX = 10_000;

    void list(S3Request request) throws IOException {
        int most = request.number("max-buckets", PAGE_MAX, PAGE_MAX);
        S3Error.InvalidArgument.unless(most > 0, "max-buckets must be at least 1.");
        String region = request.parameter("bucket-region");
        List<Bucket> visible = objects.buckets().summaries().stream()
                .filter(bucket -> bucket.name().startsWith(request.parameter("prefix"))
                        && bucket.name().compareTo(request.parameter("continuation-token")) > 0
                        && (region.isEmpty()
                                || bucket.home().isEmpty()
                                || bucket.home().equals(region))
                        && access.mayAll(
                                request.signed.caller(), Permission.Action.READ, new ObjectName(bucket.name(), "")))
                .sorted(Comparator.comparing(Bucket::name))
                .toList();
        Xml result = Xml.result("ListAllMyBucketsResult").addUser("Owner", request.user());
        Xml list = result.child("Buckets");
        visible.stream()
                .limit(most)
                .forEach(bucket -> list.child("Bucket")
                        .add("Name", bucket.name())
                        .add("CreationDate", Instant.ofEpochMilli(bucket.createdMillis()))
                        .addUnlessEmpty("BucketRegion", bucket.home())
                        .add(
                                "Survives",
                                objects.blobs()
                                        .placement(bucket.name(), bucket.home())
                                        .survives())
                        .add("Objects", bucket.usage().objects())
                        .add("Bytes", bucket.usage().bytes()));
        request.respond(result.addUnlessEmpty(
                        "ContinuationToken",
                        visible.size() > most ? visible.get(most - 1).name() : "")
                .addUnlessEmpty("Prefix", request.parameter("prefix")));
    }

    /** An owner's id is the name of the user who created the bucket. */
    static void requireOwner(Bucket bucket, Optional<String> expected) {
        S3Error.AccessDenied.unless(
                expected.map(bucket.owner()::equals).orElse(true),
                "The bucket has another owner than the expected one.");
    }

    /** Some clients try this before each upload, so a caller without permission still learns that the bucket exists. */
    void create(S3Request request) throws IOException {
        S3Error.BucketAlreadyOwnedByYou.unless(
                objects.buckets().find(request.name.bucket()).isEmpty(), "The bucket already exists.");
        S3Access.require(access.mayAll(request.signed.caller(), Permission.Action.ADMIN, request.name));
        ObjectHeaders.refuseUnimplemented(request.headers());
        String document = request.document();
        String requested = document.isBlank() ? "" : Xml.parse(document).text("LocationConstraint");
        boolean isRegion = objects.blobs().placement(request.name.bucket(), "").hasRegion(requested);
        // Clients send the AWS region that they are configured with.
        S3Error.InvalidLocationConstraint.unless(
                isRegion || requested.matches("|everywhere|[a-z]{2}-[a-z]+-\\d"), "No node is in that region.");
        objects.buckets()
                .create(locks.ofCreation(
                        request,
                        new Bucket(
                                request.name.bucket(),
                                request.user(),
                                access.clock().unixMillis(),
                                isRegion ? requested : "",
                                AclApi.isPublic(request.header(AclApi.HEADER).orElse(""))
                                        ? Map.of(AclApi.HEADER, AclApi.PUBLIC_READ)
                                        : Map.of(),
                                Bucket.Usage.NONE)));
        request.response().set("Location", "/" + request.name.bucket());
        request.respond(200);
    }

    void delete(S3Request request) throws IOException {
        objects.buckets().delete(request.name.bucket());
        request.respond(204);
    }

    void location(S3Request request) throws IOException {
        request.respond(Xml.result("LocationConstraint").set(request.bucket().home()));
    }
}
