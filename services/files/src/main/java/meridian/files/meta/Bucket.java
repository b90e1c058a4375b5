package meridian.files.meta;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.s3.S3Error;
import meridian.store.KeyValue;

/**
 * A bucket's row.
 *
 * @param home its region; empty for all regions
 * @param settings by subresource, such as {@code cors}
 * @param usage as last counted
 */
public record Bucket(
        String name, String owner, long createdMillis, String home, Map<String, String> settings, Usage usage) {
    public static final String VERSIONING = "versioning";
    public static final String QUOTA = "quota";
    public static final String LIFECYCLE = "lifecycle";

    /** @param bytes including old versions and incomplete uploads */
    public record Usage(long objects, long bytes) {
        public static final Usage NONE = new Usage(0, 0);

        public Usage plus(Usage more) {
            return new Usage(objects + more.objects, bytes + more.bytes);
        }
    }

    public Optional<String> setting(String subresource) {
        return Optional.ofNullable(settings.get(subresource));
    }

    public boolean keepsVersions() {
        return "Enabled".equals(settings.get(VERSIONING));
    }

    /** @param text empty to delete it */
    public Bucket with(String subresource, String text) {
        S3Error.InvalidBucketState.unless(
                !subresource.equals(VERSIONING)
                        || text.equals("Enabled")
                        || setting(ObjectLock.SETTING).isEmpty(),
                "Object Lock requires versioning.");
        Map<String, String> next = new TreeMap<>(settings);
        next.put(subresource, text);
        next.remove(subresource, "");
        return new Bucket(name, owner, createdMillis, home, next, usage);
    }

    public Bucket withHome(String region) {
        return new Bucket(name, owner, createdMillis, region, settings, usage);
    }

    public Bucket with(Usage counted) {
        return new Bucket(name, owner, createdMillis, home, settings, counted);
    }

    Bytes encode() {
        return RowFormat.write(
                        RowFormat.writer()
                                .text(name)
                                .text(owner)
                                .varint(createdMillis)
                                .text(home),
                        settings)
                .varint(usage.objects)
                .varint(usage.bytes)
                .toBytes();
    }

    static Bucket of(KeyValue row) {
        ByteReader in = RowFormat.reader(row);
        return new Bucket(
                in.text(), in.text(), in.varint(), in.text(), RowFormat.map(in), new Usage(in.varint(), in.varint()));
    }
}
