package meridian.files.s3;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Upload;
import meridian.s3.S3Error;
import meridian.s3.Xml;

/** Lifecycle rule: when objects, old versions and incomplete uploads expire. */
public final class LifecycleRule {
    private final boolean enabled;
    private final String prefix;
    private final Map<String, String> tags = new HashMap<>();
    private final Optional<Instant> date;
    private final Optional<Duration> current;
    private final Optional<Duration> noncurrent;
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
        enabled = rule.text("Status").equals("Enabled");
        prefix = rule.text("Prefix") + filter.text("Prefix") + both.text("Prefix");
        Stream.of(filter, both)
                .flatMap(each -> each.all("Tag").stream())
                .forEach(tag -> tags.put(tag.text("Key"), tag.text("Value")));
        date = expiration.texts("Date").stream().findFirst().map(Instant::parse);
        current = days(expiration, "Days");
        noncurrent = days(rule.at("NoncurrentVersionExpiration").only("NoncurrentDays"), "NoncurrentDays");
        uploads = days(rule.at("AbortIncompleteMultipartUpload"), "DaysAfterInitiation");
        markers = expiration.text("ExpiredObjectDeleteMarker").equals("true");
    }

    public static List<LifecycleRule> parse(String document) {
        return Xml.parse(document).only("Rule").all("Rule").stream()
                .map(LifecycleRule::new)
                .toList();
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
        return time.map(since::plus).filter(now::isAfter).isPresent();
    }

    /** @param newest a delete marker only if it has no older versions */
    public boolean expires(String key, ObjectVersion newest, Instant now) {
        return concerns(key, newest.labels())
                && ((markers && newest.isMarker())
                        || date.filter(now::isAfter).isPresent()
                        || isOver(current, newest.modified(), now));
    }

    public boolean expires(String key, ObjectVersion old, Instant replaced, Instant now) {
        return concerns(key, old.labels()) && isOver(noncurrent, replaced, now);
    }

    public boolean aborts(Upload upload, Instant now) {
        return concerns(upload.name().key(), upload.labels()) && isOver(uploads, upload.initiated(), now);
    }
}
