package meridian.files.s3;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.files.meta.Bucket;
import meridian.files.meta.Buckets;
import meridian.s3.S3Error;

/**
 * Quota checks for uploads, based on the last counted usage.
 *
 * @param perUser for all buckets that one user has created; 0 for no limit
 * @param diskRefusal why the disks refuse writes
 */
public record Quotas(Buckets buckets, long perUser, Supplier<Optional<String>> diskRefusal) {
    void requireDisk() {
        diskRefusal.get().ifPresent(reason -> {
            throw S3Error.InsufficientStorage.because(reason + ".");
        });
    }

    public void requireCapacity(Bucket bucket) {
        requireDisk();
        bucket.setting(Bucket.QUOTA)
                .ifPresent(quota -> S3Error.QuotaExceeded.unless(
                        bucket.usage().bytes() < Long.parseLong(quota), "The bucket is at its quota."));
        S3Error.QuotaExceeded.unless(
                perUser == 0
                        || buckets.summaries().stream()
                                        .filter(each -> each.owner().equals(bucket.owner()))
                                        .mapToLong(each -> each.usage().bytes())
                                        .sum()
                                < perUser,
                "The bucket's owner is at files.user-quota.");
    }
}
