package meridian.component;

import meridian.access.AccessKey;
import meridian.server.PortConfig;

/** What another component needs to let a process use the S3 API. It checks no permissions, and methods may block. */
public interface Buckets {
    /** For the state of components. Permissions on all buckets do not include it. */
    String SYSTEM = "meridian-system";
    /** The resource kind of the objects in {@link #SYSTEM}. */
    String SYSTEM_KIND = "system-files";

    PortConfig port();

    AccessKey accessKey(String apiToken);

    boolean exists(String bucket);

    /** An existing bucket is left unchanged. */
    void create(String bucket);
}
