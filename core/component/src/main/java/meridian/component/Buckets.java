package meridian.component;

import java.io.InputStream;
import java.util.List;
import java.util.function.Predicate;
import meridian.access.AccessKey;
import meridian.cluster.ResourceId;
import meridian.server.PortConfig;

/** The buckets, for other components and their processes. It checks no permissions, and methods may block. */
public interface Buckets {
    /** The bucket in which components keep their state. Permissions on all buckets do not include it. */
    String SYSTEM = "meridian-system";

    /** The kind of a bucket in a backup. */
    String BACKUP_KIND = "bucket";
    /** The resource kind of the objects in {@link #SYSTEM}. */
    String SYSTEM_KIND = "system-files";

    String SYSTEM_MODELS = "models/";
    String SYSTEM_BUILDS = "builds/";
    String SYSTEM_SECRETS = "secrets/";

    String SYSTEM_TELEMETRY = "telemetry/";

    /** The folder of {@link StoredTexts}. Its keys continue with the id of a resource. */
    String SYSTEM_TEXTS = "texts/";

    /** The folders of {@link #SYSTEM} that are backed up with the bucket. The others belong to running processes. */
    List<String> SYSTEM_BACKED_UP = List.of(SYSTEM_BUILDS, SYSTEM_MODELS, SYSTEM_SECRETS, SYSTEM_TELEMETRY);

    /** Returns the id of the resource whose residency applies to an object. */
    ResourceId resourceOf(String bucket, String key);

    PortConfig port();

    AccessKey accessKey(String apiToken);

    boolean exists(String bucket);

    /** Creates the bucket, unless it exists. */
    void create(String bucket);

    /** Returns the names of the buckets, without starting the storage. */
    List<String> names();

    /** Returns the keys with this prefix, in order. With a delimiter, those that have it after the prefix end there. */
    List<String> list(String bucket, String prefix, String delimiter, int limit);

    /** Returns whether there is an unfinished multipart upload whose key has this prefix and passes the test. */
    boolean hasUpload(String bucket, String prefix, Predicate<String> keys);

    void put(String bucket, String key, InputStream content, long size);

    void delete(String bucket, String key);
}
