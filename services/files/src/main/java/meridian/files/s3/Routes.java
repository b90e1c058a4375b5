package meridian.files.s3;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.files.meta.ObjectStore;
import meridian.s3.S3Error;

/** Routing table of all S3 operations with their required permissions. Others are not implemented. */
final class Routes {
    /** Parameters that do not select an operation, besides those that begin with {@code x-} or {@code response-}. */
    private static final Set<String> PLAIN = Set.of(
            "prefix",
            "delimiter",
            "marker",
            "max-keys",
            "list-type",
            "continuation-token",
            "start-after",
            "encoding-type",
            "fetch-owner",
            "key-marker",
            "version-id-marker",
            "upload-id-marker",
            "max-uploads",
            "max-parts",
            "part-number-marker",
            "partNumber",
            "versionId",
            "max-buckets");

    private final Map<String, Route> all = new HashMap<>();

    enum Need {
        /** The operation decides. */
        NOTHING,

        /** The body is a form, whose signature and policy decide. */
        FORM,
        /** No signature and no metadata; the operation decides. */
        TOKEN,
        LOGIN,
        /** Some permission on files; the operation decides for each object. */
        ANY_GRANT,
        /** A login, and no bucket yet; the operation decides the rest. */
        CREATE,
        LIST,
        READ_BUCKET,
        READ,
        /** As above, unless the bucket policy allows public reads. */
        DOWNLOAD,
        WRITE,
        /** As above, within the quota. */
        UPLOAD,
        ADMIN,
        ROOT
    }

    interface Action {
        void run(S3Request request) throws IOException;
    }

    record Route(String name, Need need, Action action) {}

    Routes(ObjectStore objects, S3Access access, S3Handler.Cluster cluster, Quotas quotas) {
        addBuckets(new BucketApi(objects, access), new ListApi(objects), new BucketSettings(objects.buckets(), access));
        addObjects(new DownloadApi(objects), new ObjectApi(objects, access), new MultipartApi(objects, access));
        add("POST /bucket", "PostObject", Need.FORM, new FormUpload(objects, access, quotas)::post);
        add("POST /?access-key", "GetAccessKey", Need.TOKEN, access::exchange);
        add("POST /?repair", "Repair", Need.ROOT, request -> request.respond(cluster.repair()));
    }

    private void addBuckets(BucketApi buckets, ListApi lists, BucketSettings settings) {
        add("GET /", "ListBuckets", Need.LOGIN, buckets::list);
        add("PUT /bucket", "CreateBucket", Need.CREATE, buckets::create);
        add("HEAD /bucket", "HeadBucket", Need.LOGIN, request -> request.respond(200));
        add("DELETE /bucket", "DeleteBucket", Need.ADMIN, buckets::delete);
        add("GET /bucket?location", "GetBucketLocation", Need.LOGIN, buckets::location);
        add("GET /bucket?acl", "GetBucketAcl", Need.READ_BUCKET, buckets::acl);
        add("GET /bucket/key?acl", "GetObjectAcl", Need.READ, buckets::acl);
        add("GET /bucket", "ListObjects", Need.LIST, lists::objects);
        add("GET /bucket?versions", "ListObjectVersions", Need.LIST, lists::versions);
        add("GET /bucket?uploads", "ListMultipartUploads", Need.LIST, lists::uploads);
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
        add("GET /bucket/key", "GetObject", Need.DOWNLOAD, downloads::get);
        add("HEAD /bucket/key", "HeadObject", Need.DOWNLOAD, downloads::get);
        add("GET /bucket/key?attributes", "GetObjectAttributes", Need.READ, uploads::attributes);
        add("PUT /bucket/key", "PutObject", Need.UPLOAD, objects::put);
        add("DELETE /bucket/key", "DeleteObject", Need.WRITE, objects::delete);
        add("POST /bucket?delete", "DeleteObjects", Need.ANY_GRANT, objects::deleteMany);
        add("GET /bucket/key?tagging", "GetObjectTagging", Need.READ, objects::tags);
        add("PUT /bucket/key?tagging", "PutObjectTagging", Need.WRITE, objects::tag);
        add("DELETE /bucket/key?tagging", "DeleteObjectTagging", Need.WRITE, objects::untag);
        add("POST /bucket/key?uploads", "CreateMultipartUpload", Need.UPLOAD, uploads::create);
        add("PUT /bucket/key?uploadId", "UploadPart", Need.UPLOAD, uploads::part);
        add("GET /bucket/key?uploadId", "ListParts", Need.WRITE, uploads::parts);
        add("POST /bucket/key?uploadId", "CompleteMultipartUpload", Need.WRITE, uploads::complete);
        add("DELETE /bucket/key?uploadId", "AbortMultipartUpload", Need.WRITE, uploads::abort);
    }

    private void add(String shape, String name, Need need, Action action) {
        all.put(shape, new Route(name, need, action));
    }

    Route find(S3Request request) {
        // Anonymous clients can only read objects, whose links often carry extra parameters.
        boolean visits = request.isAnonymous() && (request.method.equals("GET") || request.method.equals("HEAD"));
        String shape = request.method + " " + (visits ? "/bucket/key" : target(request));
        return Optional.ofNullable(all.get(shape))
                .orElseThrow(() -> S3Error.NotImplemented.because(shape + " is not implemented."));
    }

    private static String target(S3Request request) {
        return "/" + (request.name.bucket().isEmpty() ? "" : "bucket")
                + (request.name.key().isEmpty() ? "" : "/key")
                + request.query.keySet().stream()
                        .filter(each -> !PLAIN.contains(each)
                                && !each.regionMatches(true, 0, "x-", 0, 2)
                                && !each.startsWith("response-"))
                        .map(each -> "?" + each)
                        .collect(Collectors.joining());
    }
}
