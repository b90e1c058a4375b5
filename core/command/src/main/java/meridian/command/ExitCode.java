package meridian.command;

/** Process exit codes. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;

    /** The lock was lost and the command killed; trying again may help. As in sysexits.h. */
    public static final int LOST = 75;

    private ExitCode() {}
}
