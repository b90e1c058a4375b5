package meridian.files.s3;

import java.util.Optional;
import meridian.access.Permission;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Payload;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.server.streaming.Buffers;
import meridian.server.streaming.PieceInput;

/** @param version empty for the newest */
record CopySource(ObjectName name, String version) {
    private static final String HEADER = "x-amz-copy-source";

    /** Empty unless the request is a copy. */
    static Optional<CopySource> of(S3Request request, S3Access access, ObjectStore objects) {
        return request.header(HEADER).map(text -> {
            String[] both = text.split("\\?versionId=", 2);
            ObjectName name = ObjectName.parse(S3Request.decodePath(both[0]));
            S3Access.require(access.may(request.signed.caller(), Permission.Action.READ, name));
            BucketApi.requireOwner(
                    objects.buckets().get(name.bucket()), request.header("x-amz-source-expected-bucket-owner"));
            return new CopySource(name, both.length > 1 ? both[1] : "");
        });
    }

    static void check(S3Request request, ObjectVersion found) {
        S3Error.PreconditionFailed.unless(Conditions.ofRead(request, HEADER + "-", found), Conditions.FAILED);
        if (found.versioned()) {
            request.response().set(HEADER + "-version-id", found.id());
        }
    }

    static Payload payload(ObjectStore objects, ObjectStore.Opened opened, Optional<ChecksumKind> checksum) {
        return new HashedPayload(
                new PieceInput(Buffers.toArrays(objects.read(opened))),
                opened.span().to() - opened.span().from(),
                checksum,
                (_, _) -> {});
    }
}
