package meridian.s3;

import meridian.base.Bytes;

/** @param key empty for the bucket itself */
public record ObjectName(String bucket, String key) {
    private static final int KEY_BYTES_MAX = 1024;

    public ObjectName {
        S3Error.KeyTooLongError.unless(Bytes.utf8(key).length() <= KEY_BYTES_MAX, "A key has at most 1024 bytes.");
        S3Error.InvalidArgument.unless(key.indexOf(0) < 0, "A key cannot hold NUL.");
    }

    public static boolean isValidKey(String key) {
        return Bytes.utf8(key).length() <= KEY_BYTES_MAX && key.indexOf(0) < 0;
    }

    /** @param path {@code bucket/key}, with a slash before it or without */
    public static ObjectName parse(String path) {
        String[] both = path.substring(path.startsWith("/") ? 1 : 0).split("/", 2);
        return new ObjectName(both[0], both.length > 1 ? both[1] : "");
    }

    public ObjectName with(String other) {
        return new ObjectName(bucket, other);
    }

    /** As permissions name it. */
    @Override
    public String toString() {
        return bucket + "/" + key;
    }
}
