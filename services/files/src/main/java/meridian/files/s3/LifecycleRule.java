package meridian.files.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Upload;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;

/** Lifecycle rule: when objects, old versions and incomplete uploads expire. */
public final class LifecycleRule {
    private static final int ID_LENGTH_MAX = 255;
    private static final int NONCURRENT_KEPT_MAX = 100;
    private static final String NONCURRENT_KEPT = "NewerNoncurrentVersions";

    private final String id;
    private final boolean enabled;
    private final String prefix;
    private final Map<String, String> tags = new HashMap<>();
    private final Optional<Instant> date;
    private final Optional<Duration> current;
    private final Optional<Duration> noncurrent;
    private final int noncurrentKept;
    private final Optional<Duration> uploads;
    private final boolean markers;

    private LifecycleRule(Xml rule) {
        rule.only(
                "ID",
                "Status",
                "Prefix",
                "Filter",
                "Expiration",
                "NoncurrentVersionExpiration",
                "AbortIncompleteMultipartUpload");
        Xml filter = rule.at("Filter").only("Prefix", "Tag", "And");
        Xml both = filter.at("And").only("Prefix", "Tag");
        Xml expiration = rule.at("Expiration").only("Days", "Date", "ExpiredObjectDeleteMarker");
        id = rule.text("ID");
        enabled = rule.text("Status").equals("Enabled");
        prefix = rule.text("Prefix") + filter.text("Prefix") + both.text("Prefix");
        Stream.of(filter, both)
                .flatMap(each -> each.all("Tag").stream())
                .forEach(tag -> tags.put(tag.text("Key"), tag.text("Value")));
        date = expiration.texts("Date").stream().findFirst().map(Instant::parse);
        current = days(expiration, "Days");
        Xml old = rule.at("NoncurrentVersionExpiration").only("NoncurrentDays", NONCURRENT_KEPT);
        noncurrentKept = old.texts(NONCURRENT_KEPT).stream()
                .findFirst()
                .map(Integer::parseInt)
                .orElse(0);
        S3Error.InvalidArgument.unless(
                old.texts(NONCURRENT_KEPT).isEmpty() || (noncurrentKept >= 1 && noncurrentKept <= NONCURRENT_KEPT_MAX),
                NONCURRENT_KEPT + " must be from 1 to " + NONCURRENT_KEPT_MAX + ".");
        // MinIO accepts a count without days.
        noncurrent =
                days(old, "NoncurrentDays").or(() -> Optional.of(Duration.ZERO).filter(_ -> noncurrentKept > 0));
        uploads = days(rule.at("AbortIncompleteMultipartUpload"), "DaysAfterInitiation");
        markers = expiration.text("ExpiredObjectDeleteMarker").equals("true");
    }

    public static List<LifecycleRule> parse(String document) {
        return Xml.parse(document).only("Rule").all("Rule").stream()
                .map(LifecycleRule::new)
                .toList();
    }

    /** Checks a configuration from a client, and returns it. */
    static String validate(String document) {
        List<Xml> rules = Xml.parse(document).only("Rule").all("Rule");
        S3Error.MalformedXML.unless(!rules.isEmpty(), "A lifecycle configuration needs at least one rule.");
        Set<String> ids = new HashSet<>();
        for (Xml source : rules) {
            LifecycleRule rule = new LifecycleRule(source);
            S3Error.InvalidArgument.unless(
                    rule.id.length() <= ID_LENGTH_MAX && (rule.id.isEmpty() || ids.add(rule.id)),
                    "A rule's ID must be unique, and have at most 255 characters.");
            rule.validate(source);
        }
        return document;
    }

    private void validate(Xml rule) {
        S3Error.MalformedXML.unless(
                rule.text("Status").matches("Enabled|Disabled"), "A rule's status must be Enabled or Disabled.");
        Xml filter = rule.at("Filter");
        S3Error.MalformedXML.unless(
                Stream.of(
                                        rule.text("Prefix"),
                                        filter.text("Prefix"),
                                        filter.at("And").text("Prefix"))
                                .filter(each -> !each.isEmpty())
                                .count()
                        <= 1,
                "A rule has at most one prefix.");
        long expirations = Stream.of(date.isPresent(), current.isPresent(), markers)
                .filter(each -> each)
                .count();
        S3Error.MalformedXML.unless(
                expirations <= 1, "An expiration has one of Days, Date and ExpiredObjectDeleteMarker.");
        S3Error.InvalidRequest.unless(
                expirations > 0 || noncurrent.isPresent() || uploads.isPresent(), "A rule needs at least one action.");
        S3Error.InvalidArgument.unless(
                date.map(time -> time.equals(time.truncatedTo(ChronoUnit.DAYS))).orElse(true),
                "A date must be at midnight UTC.");
        S3Error.InvalidRequest.unless(
                tags.isEmpty() || (!markers && uploads.isEmpty()),
                "A rule for delete markers or incomplete uploads cannot filter by tags.");
    }

    /** The value of {@code x-amz-expiration}; empty if no rule expires this version. */
    static Optional<String> expirationHeader(Bucket bucket, String key, ObjectVersion newest) {
        return bucket.setting(Bucket.LIFECYCLE).stream()
                .flatMap(document -> parse(document).stream())
                .flatMap(rule -> rule.expiry(key, newest).map(time -> Map.entry(time, rule.id)).stream())
                .min(Map.Entry.comparingByKey())
                .map(first -> "expiry-date=\"" + DownloadApi.HTTP_TIME.format(first.getKey()) + "\", rule-id=\""
                        + SigV4.encodePath(first.getValue()) + "\"");
    }

    private Optional<Instant> expiry(String key, ObjectVersion newest) {
        return Stream.concat(date.stream(), after(current, newest.modified()).stream())
                .filter(_ -> concerns(key, newest.labels()))
                .min(Comparator.naturalOrder());
    }

    /** Rounded up to midnight UTC, as in S3. */
    private static Optional<Instant> after(Optional<Duration> time, Instant since) {
        return time.map(days -> since.minusNanos(1).truncatedTo(ChronoUnit.DAYS).plus(days.plusDays(1)));
    }

    private static Optional<Duration> days(Xml action, String name) {
        Optional<Duration> days =
                action.texts(name).stream().findFirst().map(text -> Duration.ofDays(Integer.parseInt(text)));
        S3Error.InvalidArgument.unless(days.map(Duration::isPositive).orElse(true), name + " must be at least 1.");
        return days;
    }

    private boolean concerns(String key, ObjectMetadata labels) {
        return enabled && key.startsWith(prefix) && labels.tags().entrySet().containsAll(tags.entrySet());
    }

    private static boolean isOver(Optional<Duration> time, Instant since, Instant now) {
        return after(time, since).filter(now::isAfter).isPresent();
    }

    /** @param newest a delete marker only if it has no older versions */
    public Optional<Instant> due(String key, ObjectVersion newest) {
        return markers && newest.isMarker() && concerns(key, newest.labels())
                ? Optional.of(Instant.EPOCH)
                : expiry(key, newest);
    }

    /** @param newer the number of the key's noncurrent versions that are newer than this one */
    public Optional<Instant> due(String key, ObjectVersion old, long newer, Instant replaced) {
        return after(noncurrent, replaced).filter(_ -> newer >= noncurrentKept && concerns(key, old.labels()));
    }

    public boolean abortsUploads() {
        return enabled && uploads.isPresent();
    }

    public boolean aborts(Upload upload, Instant now) {
        return concerns(upload.name().key(), upload.labels()) && isOver(uploads, upload.initiated(), now);
    }
}
