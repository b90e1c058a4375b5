package meridian.pipeline;

import java.util.Map;

/** The named connections, for queries. It checks no permissions. */
public interface Connections {
    /** The resource kind in permissions. */
    String KIND = "connection";

    Map<String, Connection> all();
}
