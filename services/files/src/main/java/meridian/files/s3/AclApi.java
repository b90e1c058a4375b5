package meridian.files.s3;

import java.io.IOException;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/**
 * The canned ACLs {@code private} and {@code public-read}. The latter lets all clients read an object, or list a
 * bucket. It is stored among the object's headers, or the bucket's settings.
 */
record AclApi(ObjectStore objects, S3Access access) {
    static final String HEADER = "x-amz-acl";
    static final String PUBLIC_READ = "public-read";
    private static final String ALL_USERS = "http://acs.amazonaws.com/groups/global/AllUsers";
    private static final String GRANTEE = "Grantee xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=";
    private static final String ONLY_CANNED = "Only the ACLs private and public-read are implemented.";

    /** @param canned a header's value; empty if it is absent */
    static boolean isPublic(String canned) {
        S3Error.NotImplemented.unless(canned.matches("|private|bucket-owner-.*|" + PUBLIC_READ), ONLY_CANNED);
        return canned.equals(PUBLIC_READ);
    }

    static boolean isPublic(ObjectVersion version) {
        return version.labels().headers().containsKey(HEADER);
    }

    static boolean isPublic(Bucket bucket) {
        return bucket.setting(HEADER).isPresent();
    }

    void get(S3Request request) throws IOException {
        Bucket bucket = request.bucket();
        Xml result = Xml.result("AccessControlPolicy").addUser("Owner", bucket.owner());
        Xml list = result.child("AccessControlList");
        list.child("Grant")
                .addUser(GRANTEE + "\"CanonicalUser\"", bucket.owner())
                .add("Permission", "FULL_CONTROL");
        if (request.name.key().isEmpty()
                ? isPublic(bucket)
                : isPublic(objects.get(request.name, request.parameter("versionId")))) {
            Xml grant = list.child("Grant");
            grant.child(GRANTEE + "\"Group\"").add("URI", ALL_USERS);
            grant.add("Permission", "READ");
        }
        request.respond(result);
    }

    void put(S3Request request) throws IOException {
        ObjectHeaders.refuseUnimplemented(request.headers());
        String document = request.document();
        String owner = request.bucket().owner();
        boolean isPublic = document.isBlank()
                ? isPublic(
                        request.header(HEADER).orElseThrow(() -> S3Error.InvalidRequest.because("The ACL is missing.")))
                : isPublic(Xml.parse(document), owner);
        if (isPublic) {
            access.requireMayPublish(request.signed.caller(), request.name);
        }
        String value = isPublic ? PUBLIC_READ : "";
        if (request.name.key().isEmpty()) {
            objects.buckets().change(request.name.bucket(), bucket -> bucket.with(HEADER, value));
        } else {
            objects.relabel(request.name, request.parameter("versionId"), labels -> labels.withHeader(HEADER, value));
        }
        request.respond(200);
    }

    /** Some clients send the grants that a canned ACL stands for. */
    private static boolean isPublic(Xml policy, String owner) {
        boolean isPublic = false;
        for (Xml grant : policy.at("AccessControlList").all("Grant")) {
            Xml grantee = grant.at("Grantee");
            boolean toAll = grantee.text("URI").equals(ALL_USERS)
                    && grant.text("Permission").equals("READ");
            boolean toOwner =
                    grantee.text("ID").equals(owner) && (grantee.text("URI") + grantee.text("EmailAddress")).isEmpty();
            S3Error.NotImplemented.unless(toAll || toOwner, ONLY_CANNED);
            isPublic |= toAll;
        }
        return isPublic;
    }
}
