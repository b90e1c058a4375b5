package meridian.s3;

/** S3's error codes, spelled as clients compare them. */
public enum S3Error {
    AuthorizationHeaderMalformed(400),
    BadDigest(400),
    EntityTooLarge(400),
    EntityTooSmall(400),
    IncompleteBody(400),
    InvalidArgument(400),
    InvalidBucketName(400),
    InvalidLocationConstraint(400),
    InvalidPart(400),
    InvalidPartOrder(400),
    InvalidRequest(400),
    InvalidStorageClass(400),
    InvalidTag(400),
    KeyTooLongError(400),
    MalformedPolicy(400),
    MalformedPOSTRequest(400),
    MalformedXML(400),
    MetadataTooLarge(400),
    RequestTimeout(400),
    TooManyBuckets(400),
    XAmzContentSHA256Mismatch(400),
    AccessDenied(403),
    InvalidAccessKeyId(403),
    QuotaExceeded(403),
    RequestTimeTooSkewed(403),
    SignatureDoesNotMatch(403),
    NoSuchBucket(404),
    NoSuchBucketPolicy(404),
    NoSuchCORSConfiguration(404),
    NoSuchKey(404),
    NoSuchLifecycleConfiguration(404),
    NoSuchObjectLockConfiguration(404),
    NoSuchTagSet(404),
    NoSuchUpload(404),
    NoSuchVersion(404),
    NoSuchWebsiteConfiguration(404),
    ObjectLockConfigurationNotFoundError(404),
    ServerSideEncryptionConfigurationNotFoundError(404),
    MethodNotAllowed(405),
    BucketAlreadyOwnedByYou(409),
    BucketNotEmpty(409),
    InvalidBucketState(409),
    MissingContentLength(411),
    PreconditionFailed(412),
    InvalidPartNumber(416),
    InvalidRange(416),
    InternalError(500),
    NotImplemented(501),
    ServiceUnavailable(503),
    SlowDown(503),
    InsufficientStorage(507);

    private final int status;

    S3Error(int status) {
        this.status = status;
    }

    public int status() {
        return status;
    }

    public Raised because(String message) {
        return new Raised(this, message);
    }

    public void unless(boolean condition, String message) {
        if (!condition) {
            throw because(message);
        }
    }

    /** Fails a request with this error. */
    public static final class Raised extends RuntimeException {
        private final S3Error error;

        private Raised(S3Error error, String message) {
            super(message, null, false, false);
            this.error = error;
        }

        public S3Error error() {
            return error;
        }
    }
}
