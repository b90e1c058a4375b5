package meridian.files.meta;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/**
 * A version's retention and legal hold, which are stored as the headers that report them.
 *
 * @param mode empty without a retention
 * @param hold {@code ON}, {@code OFF} or empty
 */
public record ObjectLock(String mode, Instant until, String hold) {
    /** The bucket's setting: its configuration document. */
    public static final String SETTING = "object-lock";

    public static final String MODES = "GOVERNANCE|COMPLIANCE";
    public static final ObjectLock NONE = new ObjectLock("", Instant.EPOCH, "");

    private static final String MODE = "x-amz-object-lock-mode";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date";
    private static final String HOLD = "x-amz-object-lock-legal-hold";
    private static final int YEARS_MAX = 100;
    private static final int DAYS_PER_YEAR = 365;

    public static ObjectLock of(Map<String, String> headers) {
        return headers.containsKey(MODE) || headers.containsKey(UNTIL) || headers.containsKey(HOLD)
                ? parse(headers.getOrDefault(MODE, ""), headers.getOrDefault(UNTIL, ""), headers.getOrDefault(HOLD, ""))
                : NONE;
    }

    public static ObjectLock parse(String mode, String until, String hold) {
        S3Error.InvalidArgument.unless(
                until.isEmpty() ? mode.isEmpty() : mode.matches(MODES),
                "A retention needs a date, and the mode GOVERNANCE or COMPLIANCE.");
        S3Error.InvalidArgument.unless(hold.matches("|ON|OFF"), "A legal hold is ON or OFF.");
        return new ObjectLock(
                mode, until.isEmpty() ? Instant.EPOCH : Instant.parse(until).truncatedTo(ChronoUnit.MILLIS), hold);
    }

    /** The retention that a bucket's configuration gives to a version of this time. */
    public static ObjectLock ofDefault(String configuration, Instant now) {
        Xml document = Xml.parse(configuration);
        S3Error.MalformedXML.unless(
                document.text("ObjectLockEnabled").equals("Enabled"), "Object Lock cannot be disabled.");
        if (document.all("Rule").isEmpty()) {
            return NONE;
        }
        Xml rule = document.at("Rule").at("DefaultRetention");
        boolean inDays = rule.text("Years").isEmpty();
        S3Error.MalformedXML.unless(
                rule.text("Mode").matches(MODES) && inDays != rule.text("Days").isEmpty(),
                "A default retention needs a mode, and either days or years.");
        int count = Integer.parseInt(rule.text(inDays ? "Days" : "Years"));
        S3Error.InvalidArgument.unless(
                count > 0 && count <= YEARS_MAX * (inDays ? DAYS_PER_YEAR : 1),
                "A default retention is between one day and 100 years.");
        return new ObjectLock(
                rule.text("Mode"),
                now.atOffset(ZoneOffset.UTC)
                        .plus(count, inDays ? ChronoUnit.DAYS : ChronoUnit.YEARS)
                        .toInstant(),
                "");
    }

    public static void requireEnabled(Bucket bucket) {
        S3Error.InvalidRequest.unless(
                bucket.setting(SETTING).isPresent(), "Bucket is missing Object Lock Configuration");
    }

    /** The metadata of a new version, with the bucket's default retention unless it has its own. */
    static ObjectMetadata ofNewVersion(Bucket bucket, ObjectMetadata labels, Instant now) {
        ObjectLock given = of(labels.headers());
        if (!given.equals(NONE)) {
            requireEnabled(bucket);
        }
        return bucket.setting(SETTING)
                .filter(_ -> given.mode.isEmpty())
                .map(rule -> ofDefault(rule, now).withHold(given.hold).applyTo(labels))
                .orElse(labels);
    }

    public ObjectLock withHold(String status) {
        return new ObjectLock(mode, until, status);
    }

    public ObjectMetadata applyTo(ObjectMetadata labels) {
        return labels.withHeader(MODE, mode)
                .withHeader(UNTIL, mode.isEmpty() ? "" : until.toString())
                .withHeader(HOLD, hold);
    }

    public void requireFuture(Instant now) {
        S3Error.InvalidArgument.unless(
                mode.isEmpty()
                        || (until.isAfter(now)
                                && until.isBefore(now.atOffset(ZoneOffset.UTC)
                                        .plusYears(YEARS_MAX)
                                        .toInstant())),
                "The retain until date must be in the next 100 years.");
    }

    private boolean isRetained(Instant now, boolean bypass) {
        return until.isAfter(now) && !(bypass && mode.equals("GOVERNANCE"));
    }

    void requireDeletable(Instant now, boolean bypass) {
        S3Error.AccessDenied.unless(
                !hold.equals("ON") && !isRetained(now, bypass), "The version is protected by Object Lock.");
    }

    public void requireReplaceableBy(ObjectLock next, Instant now, boolean bypass) {
        S3Error.AccessDenied.unless(
                !isRetained(now, bypass) || (next.mode.equals(mode) && !next.until.isBefore(until)),
                "The retention can only be extended.");
    }
}
