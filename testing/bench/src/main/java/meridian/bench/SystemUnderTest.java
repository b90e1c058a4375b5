package meridian.bench;

import java.nio.file.Path;

/** A cluster that a benchmark can start on this machine. One implementation per peer, and one for Meridian. */
public interface SystemUnderTest {
    /**
     * The storage quota. Both default to 2 GiB, which the faster system reaches within a turn; the limit affects
     * nothing else.
     */
    long SPACE_BYTES_MAX = 8L << 30;

    /** Returns its name in tables and files: one lower-case word. */
    String name();

    /** Returns the version that the installed program reports. */
    String version();

    /** Returns whether its nodes are JVMs, which a flight recorder can profile. */
    boolean onJvm();

    /**
     * Starts three nodes with their data in an empty folder and returns at once: the cluster may not serve yet. The
     * caller closes it.
     */
    RunningSystem start(Path folder);
}
