package meridian.base;

/** The version of this build. */
public final class Version {
    public static final String MERIDIAN = "1.0.0";

    /** The version of etcd whose API is served. */
    public static final String ETCD_API = "3.5.16";

    private Version() {}
}
