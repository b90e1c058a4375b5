package meridian.etcd.http;

/** A body is not valid JSON for its path's request type. */
final class BadJson extends RuntimeException {
    BadJson(String message) {
        super(message, null, false, false);
    }
}
