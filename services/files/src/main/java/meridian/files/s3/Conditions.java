package meridian.files.s3;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.s3.S3Error;
import meridian.server.HttpDate;

/** Conditional requests, with the precedence of RFC 9110. */
final class Conditions {
    static final String FAILED = "A precondition of the request failed.";

    private Conditions() {}

    static ObjectStore.Precondition ofWrite(S3Request request) {
        return there -> {
            ofWrite(request.header("if-match"), request.header("if-none-match")).check(there);
            S3Error.AccessDenied.unless(
                    !request.createsOnly || there.stream().allMatch(ObjectVersion::isMarker),
                    "The object exists, and this user may only create objects.");
        };
    }

    static ObjectStore.Precondition ofWrite(Optional<String> match, Optional<String> noneMatch) {
        return there -> {
            Optional<ObjectVersion> object = there.filter(version -> !version.isMarker());
            S3Error.NoSuchKey.unless(match.isEmpty() || object.isPresent(), "There is no such object.");
            object.ifPresent(version -> S3Error.PreconditionFailed.unless(
                    match.map(tags -> matches(tags, version)).orElse(true)
                            && noneMatch.filter(tags -> matches(tags, version)).isEmpty(),
                    FAILED));
        };
    }

    /** Deleting a key that does not exist succeeds, whatever its size and time should be. */
    static ObjectStore.Precondition ofDelete(
            ObjectStore.Precondition tags, Optional<String> size, Optional<String> modified) {
        return there -> {
            tags.check(there);
            there.filter(version -> !version.isMarker()).ifPresent(version -> {
                S3Error.PreconditionFailed.unless(
                        size.map(text -> S3Request.number(text) == version.size())
                                .orElse(true),
                        FAILED);
                requireTime(modified, version.modified());
            });
        };
    }

    /** @param expected an HTTP date or an ISO 8601 time, compared in whole seconds */
    static void requireTime(Optional<String> expected, Instant actual) {
        expected.map(text -> HttpDate.instant(text).orElseGet(() -> Instant.parse(text)))
                .ifPresent(time ->
                        S3Error.PreconditionFailed.unless(time.getEpochSecond() == actual.getEpochSecond(), FAILED));
    }

    /**
     * Returns false for "not modified".
     *
     * @param prefix of the headers' names
     */
    static boolean ofRead(S3Request request, String prefix, ObjectVersion version) {
        S3Error.PreconditionFailed.unless(
                request.header(prefix + "if-match")
                        .map(tags -> matches(tags, version))
                        .or(() -> isNewer(request, prefix + "if-unmodified-since", version)
                                .map(newer -> !newer))
                        .orElse(true),
                FAILED);
        return request.header(prefix + "if-none-match")
                .map(tags -> !matches(tags, version))
                .or(() -> isNewer(request, prefix + "if-modified-since", version))
                .orElse(true);
    }

    private static Optional<Boolean> isNewer(S3Request request, String header, ObjectVersion version) {
        return request.header(header)
                .flatMap(HttpDate::instant)
                .map(date -> version.modified().isAfter(date));
    }

    private static boolean matches(String tags, ObjectVersion version) {
        return Stream.of(tags.split(",", -1))
                .map(tag -> tag.strip().replace("\"", ""))
                .anyMatch(tag -> tag.equals("*") || tag.equals(version.digests().etag()));
    }
}
