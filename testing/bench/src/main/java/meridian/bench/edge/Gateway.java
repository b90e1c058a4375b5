package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;

/** A reverse proxy under test. One implementation per peer, and one for Meridian. */
interface Gateway {
    /** Its name in tables and files: one lower-case word. */
    String name();

    /** The version that the program reports. Builds it if necessary. */
    String version();

    boolean onJvm();

    /**
     * Writes its settings and returns its foreground command.
     *
     * @param listen its plain listener, from which the other ports derive
     */
    List<String> command(Address listen, Origin origin, Certificate certificate, Path folder);
}
