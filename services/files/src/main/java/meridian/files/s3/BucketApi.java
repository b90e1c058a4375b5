package meridian.files.s3;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import meridian.access.Permission;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Bucket operations. */
record BucketApi(ObjectStore objects, S3Access access) {
    void list(S3Request request) throws IOException {
        Xml result = Xml.result("ListAllMyBucketsResult").addUser("Owner", request.user());
        Xml list = result.child("Buckets");
        for (Bucket bucket : objects.buckets().all()) {
            if (bucket.name().startsWith(request.parameter("prefix"))
                    && access.mayAll(
                            request.signed.caller(), Permission.Action.READ, new ObjectName(bucket.name(), ""))) {
                list.child("Bucket")
                        .add("Name", bucket.name())
                        .add("CreationDate", Instant.ofEpochMilli(bucket.createdMillis()))
                        .addUnlessEmpty("BucketRegion", bucket.home())
                        .add(
                                "Survives",
                                objects.blobs().placement(bucket.home()).survives())
                        .add("Objects", bucket.usage().objects())
                        .add("Bytes", bucket.usage().bytes());
            }
        }
        request.respond(result);
    }

    /** Some clients try this before each upload, so a caller without permission still learns that the bucket exists. */
    void create(S3Request request) throws IOException {
        S3Error.BucketAlreadyOwnedByYou.unless(
                objects.buckets().find(request.name.bucket()).isEmpty(), "The bucket already exists.");
        S3Access.require(access.mayAll(request.signed.caller(), Permission.Action.ADMIN, request.name));
        ObjectHeaders.refuseUnimplemented(request.headers());
        String document = request.document();
        String requested = document.isBlank() ? "" : Xml.parse(document).text("LocationConstraint");
        boolean isRegion = objects.blobs().placement("").hasRegion(requested);
        // Clients send the AWS region that they are configured with.
        S3Error.InvalidLocationConstraint.unless(
                isRegion || requested.matches("|everywhere|[a-z]{2}-[a-z]+-\\d"), "No node is in that region.");
        objects.buckets()
                .create(new Bucket(
                        request.name.bucket(),
                        request.user(),
                        access.clock().unixMillis(),
                        isRegion ? requested : "",
                        Map.of(),
                        Bucket.Usage.NONE));
        request.response().set("Location", "/" + request.name.bucket());
        request.respond(200);
    }

    void delete(S3Request request) throws IOException {
        objects.buckets().delete(request.name.bucket());
        request.respond(204);
    }

    void location(S3Request request) throws IOException {
        request.respond(Xml.result("LocationConstraint")
                .set(objects.buckets().get(request.name.bucket()).home()));
    }

    /** Responds as S3 does with ACLs disabled. */
    void acl(S3Request request) throws IOException {
        String owner = objects.buckets().get(request.name.bucket()).owner();
        Xml result = Xml.result("AccessControlPolicy").addUser("Owner", owner);
        result.child("AccessControlList")
                .child("Grant")
                .addUser(
                        "Grantee xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"CanonicalUser\"",
                        owner)
                .add("Permission", "FULL_CONTROL");
        request.respond(result);
    }
}
