package meridian.base;

/** The version of this build. */
public final class Version {
    public static final String MERIDIAN = "1.0.0-rc1";

    private Version() {}
}
