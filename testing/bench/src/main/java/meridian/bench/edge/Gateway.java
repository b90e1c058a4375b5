package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;

/** A program that passes requests on. One implementation per peer, and one for Meridian. */
interface Gateway {
    /** As it is called in tables and files: one lower-case word. */
    String name();

    /** The version that the program states about itself. Builds it where that is needed. */
    String version();

    boolean onJvm();

    /**
     * Writes its settings and returns how to start it in the foreground.
     *
     * @param listen its plain door, from which the others follow
     */
    List<String> command(Address listen, Origin origin, Certificate certificate, Path folder);
}
