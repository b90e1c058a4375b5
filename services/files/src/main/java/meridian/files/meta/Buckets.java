package meridian.files.meta;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cluster.Table;
import meridian.s3.S3Error;
import meridian.store.RangeQuery;

/** Creates, finds and deletes buckets. */
public record Buckets(MetaStore meta) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    /** Not valid as a host name, an IP address, or reserved by S3. */
    private static final Pattern FORBIDDEN =
            Pattern.compile(".*(\\.\\.|\\.-|-\\.).*|\\d+(\\.\\d+){3}|(xn--|sthree-).*|.*(-s3alias|--ol-s3)");

    public static final int BUCKETS_MAX = 1000;

    /** The settings of a bucket can have 80 KiB. */
    private static final int PAGE_ROWS = 16;

    /** Returns all buckets, which are read during the iteration. */
    public Iterable<Bucket> all() {
        return () -> stream().iterator();
    }

    /** Returns all buckets without their settings, which together may not fit into memory. */
    public List<Bucket> summaries() {
        return stream()
                .map(each -> new Bucket(
                        each.name(), each.owner(), each.createdMillis(), each.home(), Map.of(), each.usage()))
                .toList();
    }

    public long count() {
        return meta.await(meta.read(RangeQuery.of(Tables.BUCKETS).returning(true, true)))
                .count();
    }

    private Stream<Bucket> stream() {
        return meta.all(Tables.BUCKETS, PAGE_ROWS).map(Bucket::of);
    }

    public Optional<Bucket> find(String name) {
        return meta.get(Tables.bucket(name)).map(Bucket::of);
    }

    public Bucket get(String name) {
        return find(name).orElseThrow(Buckets::absent);
    }

    static Bucket get(Table.Txn txn, String name) {
        return txn.get(Tables.bucket(name)).map(Bucket::of).orElseThrow(Buckets::absent);
    }

    public static S3Error.Raised absent() {
        return S3Error.NoSuchBucket.because("There is no such bucket.");
    }

    public static Optional<String> nameError(String name) {
        if (!NAME.matcher(name).matches()) {
            return Optional.of("A bucket name has 3 to 63 lowercase letters, digits, dots and dashes.");
        }
        return FORBIDDEN.matcher(name).matches()
                ? Optional.of("A bucket name must be a valid host name, and neither an IP address nor reserved by S3.")
                : Optional.empty();
    }

    public void create(Bucket bucket) {
        S3Error.BucketAlreadyOwnedByYou.unless(createIfAbsent(bucket), "The bucket already exists.");
    }

    /** Returns false, and changes nothing, if a bucket has this name. */
    public boolean createIfAbsent(Bucket bucket) {
        nameError(bucket.name()).ifPresent(error -> {
            throw S3Error.InvalidBucketName.because(error);
        });
        S3Error.TooManyBuckets.unless(count() < BUCKETS_MAX, "At most 1000 buckets are allowed.");
        return meta.transact(txn -> {
            if (txn.get(Tables.bucket(bucket.name())).isPresent()) {
                return false;
            }
            txn.put(Tables.bucket(bucket.name()), bucket.encode());
            return true;
        });
    }

    public void change(String name, UnaryOperator<Bucket> change) {
        meta.update(txn -> {
            Bucket before = get(txn, name);
            Bucket after = change.apply(before);
            txn.put(Tables.bucket(name), after.encode());
            if (!after.setting(Bucket.LIFECYCLE).equals(before.setting(Bucket.LIFECYCLE))) {
                ExpiryIndex.rulesChanged(txn, name);
            }
        });
    }

    public void delete(String name) {
        meta.update(txn -> {
            get(txn, name);
            S3Error.BucketNotEmpty.unless(
                    txn.scan(Tables.below(Tables.objects(name)), 1).isEmpty(),
                    "The bucket has objects, versions or delete markers.");
            S3Error.BucketNotEmpty.unless(
                    txn.scan(Tables.below(Tables.uploads(name)), 1).isEmpty(),
                    "The bucket has unfinished multipart uploads: abort them.");
            txn.delete(Tables.bucket(name));
            txn.delete(Queues.usage(name));
        });
    }
}
