package meridian.files.s3;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.files.meta.ObjectStore;
import meridian.s3.S3Error;

/** Routing table of all S3 operations with their required permissions. Others are not implemented. */
final class Routes {
    /** The parameters that select an operation: S3's, implemented or not, and ours. */
    static final Set<String> SUBRESOURCES = Set.of("""
            accelerate acl analytics attributes cors delete encryption events intelligent-tiering inventory legal-hold \
            lifecycle location logging metrics notification object-lock ownershipControls policy policyStatus \
            publicAccessBlock replication requestPayment restore retention select session tagging torrent uploadId \
            uploads versioning versions website access-key quota repair""".split(" ", -1));

    private static final String DOWNLOAD = "GET /bucket/key";

    private final Map<String, Route> all = new HashMap<>();

    enum Need {
        /** The operation decides. */
        NOTHING,

        /** The body is a form, whose signature and policy decide. */
        FORM,
        /** No signature and no metadata; the operation decides. */
        TOKEN,
        LOGIN,
        /** A login with any role: the response reveals only whether the bucket exists. */
        ANY_ROLE,
        /** Some permission on files; the operation decides for each object. */
        ANY_GRANT,
        /**
         * Requires what {@link #ANY_ROLE} does, for a bucket that does not exist yet. The operation decides the rest.
         */
        CREATE,
        LIST,
        READ_BUCKET,
        READ,
        WRITE,
        /** Requires what {@link #WRITE} does, or the permission to create objects. */
        MULTIPART,
        /** Requires what {@link #MULTIPART} does, and that the quota is not exceeded. */
        UPLOAD,
        ADMIN,
        ROOT
    }

    interface Action {
        void run(S3Request request) throws IOException;
    }

    /** @param orPolicy the action of a bucket policy that allows it to all clients */
    record Route(String name, Need need, Optional<BucketPolicy.Action> orPolicy, Action action) {}

    Routes(ObjectStore objects, S3Access access, S3Handler.Cluster cluster, Quotas quotas) {
        ObjectLockApi locks = new ObjectLockApi(objects, access);
        add("GET /bucket?object-lock", "GetObjectLockConfiguration", Need.READ_BUCKET, locks::getConfiguration);
        add("PUT /bucket?object-lock", "PutObjectLockConfiguration", Need.ADMIN, locks::putConfiguration);
        add("GET /bucket/key?retention", "GetObjectRetention", Need.READ, locks::getRetention);
        add("PUT /bucket/key?retention", "PutObjectRetention", Need.WRITE, locks::putRetention);
        add("GET /bucket/key?legal-hold", "GetObjectLegalHold", Need.READ, locks::getLegalHold);
        add("PUT /bucket/key?legal-hold", "PutObjectLegalHold", Need.WRITE, locks::putLegalHold);
        addBuckets(
                new BucketApi(objects, access, locks),
                new ListApi(objects),
                new BucketSettings(objects.buckets(), access, objects.blobs()::residencies));
        EncryptionApi sse = new EncryptionApi(objects);
        add("GET /bucket?encryption", "GetBucketEncryption", Need.READ_BUCKET, sse::getConfiguration);
        add("PUT /bucket?encryption", "PutBucketEncryption", Need.ADMIN, sse::putConfiguration);
        // As in S3, it resets the bucket to the default.
        add("DELETE /bucket?encryption", "DeleteBucketEncryption", Need.ADMIN, request -> request.respond(204));
        addObjects(
                new DownloadApi(objects, sse),
                new ObjectApi(objects, access, sse),
                new MultipartApi(objects, access, sse));
        AclApi acls = new AclApi(objects, access);
        add("GET /bucket?acl", "GetBucketAcl", Need.READ_BUCKET, acls::get);
        add("PUT /bucket?acl", "PutBucketAcl", Need.ADMIN, acls::put);
        add("GET /bucket/key?acl", "GetObjectAcl", Need.READ, acls::get);
        add("PUT /bucket/key?acl", "PutObjectAcl", Need.WRITE, acls::put);
        add("POST /bucket", "PostObject", Need.FORM, new FormUpload(objects, access, quotas, sse)::post);
        add("POST /?access-key", "GetAccessKey", Need.TOKEN, access::exchange);
        add("POST /", StsApi.ACTION, Need.TOKEN, new StsApi(access, cluster)::assumeRole);
        add("POST /?repair", "Repair", Need.ROOT, request -> request.respond(cluster.repair()));
    }

    private void addBuckets(BucketApi buckets, ListApi lists, BucketSettings settings) {
        add("GET /", "ListBuckets", Need.LOGIN, buckets::list);
        add("PUT /bucket", "CreateBucket", Need.CREATE, buckets::create);
        add(
                "HEAD /bucket",
                "HeadBucket",
                Need.ANY_ROLE,
                BucketPolicy.Action.ListBucket,
                request -> request.respond(200));
        add("DELETE /bucket", "DeleteBucket", Need.ADMIN, buckets::delete);
        add(
                "GET /bucket?location",
                "GetBucketLocation",
                Need.ANY_ROLE,
                BucketPolicy.Action.GetBucketLocation,
                buckets::location);
        add("GET /bucket", "ListObjects", Need.LIST, BucketPolicy.Action.ListBucket, lists::objects);
        add(
                "GET /bucket?versions",
                "ListObjectVersions",
                Need.LIST,
                BucketPolicy.Action.ListBucketVersions,
                lists::versions);
        add(
                "GET /bucket?uploads",
                "ListMultipartUploads",
                Need.LIST,
                BucketPolicy.Action.ListBucketMultipartUploads,
                lists::uploads);
        for (BucketSettings.Setting each : BucketSettings.Setting.values()) {
            Need need = each == BucketSettings.Setting.Quota ? Need.ROOT : Need.ADMIN;
            add(
                    "GET /bucket?" + each.word(),
                    "GetBucket" + each,
                    Need.READ_BUCKET,
                    request -> settings.get(request, each));
            add("PUT /bucket?" + each.word(), "PutBucket" + each, need, request -> settings.put(request, each));
            add(
                    "DELETE /bucket?" + each.word(),
                    "DeleteBucket" + each,
                    need,
                    request -> settings.delete(request, each));
        }
        all.remove("DELETE /bucket?versioning");
    }

    private void addObjects(DownloadApi downloads, ObjectApi objects, MultipartApi uploads) {
        add(DOWNLOAD, "GetObject", Need.READ, BucketPolicy.Action.GetObject, downloads::get);
        add("HEAD /bucket/key", "HeadObject", Need.READ, BucketPolicy.Action.GetObject, downloads::get);
        add("GET /bucket/key?attributes", "GetObjectAttributes", Need.READ, uploads::attributes);
        add("PUT /bucket/key", "PutObject", Need.UPLOAD, BucketPolicy.Action.PutObject, objects::put);
        add("DELETE /bucket/key", "DeleteObject", Need.WRITE, BucketPolicy.Action.DeleteObject, objects::delete);
        add(
                "POST /bucket?delete",
                "DeleteObjects",
                Need.ANY_GRANT,
                BucketPolicy.Action.DeleteObject,
                objects::deleteMany);
        add("GET /bucket/key?tagging", "GetObjectTagging", Need.READ, objects::tags);
        add("PUT /bucket/key?tagging", "PutObjectTagging", Need.WRITE, objects::tag);
        add("DELETE /bucket/key?tagging", "DeleteObjectTagging", Need.WRITE, objects::untag);
        add(
                "POST /bucket/key?uploads",
                "CreateMultipartUpload",
                Need.UPLOAD,
                BucketPolicy.Action.PutObject,
                uploads::create);
        add("PUT /bucket/key?uploadId", "UploadPart", Need.UPLOAD, BucketPolicy.Action.PutObject, uploads::part);
        add(
                "GET /bucket/key?uploadId",
                "ListParts",
                Need.MULTIPART,
                BucketPolicy.Action.ListMultipartUploadParts,
                uploads::parts);
        add(
                "POST /bucket/key?uploadId",
                "CompleteMultipartUpload",
                Need.MULTIPART,
                BucketPolicy.Action.PutObject,
                uploads::complete);
        add(
                "DELETE /bucket/key?uploadId",
                "AbortMultipartUpload",
                Need.MULTIPART,
                BucketPolicy.Action.AbortMultipartUpload,
                uploads::abort);
    }

    private void add(String shape, String name, Need need, Action action) {
        all.put(shape, new Route(name, need, Optional.empty(), action));
    }

    private void add(String shape, String name, Need need, BucketPolicy.Action orPolicy, Action action) {
        all.put(shape, new Route(name, need, Optional.of(orPolicy), action));
    }

    Route find(S3Request request) {
        String shape = request.method + " /" + (request.name.bucket().isEmpty() ? "" : "bucket")
                + (request.name.key().isEmpty() ? "" : "/key")
                + request.query.keySet().stream()
                        .filter(each -> selectsOperation(request, each))
                        .map(each -> "?" + each)
                        .collect(Collectors.joining());
        return Optional.ofNullable(all.get(shape))
                .orElseThrow(() -> S3Error.NotImplemented.because(shape + " is not implemented."));
    }

    Route download() {
        return Objects.requireNonNull(all.get(DOWNLOAD));
    }

    /** Other parameters are ignored. One without a value may be a newer subresource, whose PUT must not replace an object. */
    private static boolean selectsOperation(S3Request request, String parameter) {
        boolean reads = request.method.equals("GET") || request.method.equals("HEAD");
        return SUBRESOURCES.contains(parameter)
                || (!reads && request.parameter(parameter).isEmpty() && !parameter.matches("(?i)x-.*|versionId"));
    }
}
