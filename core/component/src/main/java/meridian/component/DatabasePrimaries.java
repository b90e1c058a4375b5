package meridian.component;

import java.util.Optional;

/** Says where the primaries of databases are. Its methods do not block. */
public interface DatabasePrimaries {
    /** During a failover it returns the region of the last primary. A new database has none. */
    Optional<String> regionOf(String database);

    /** Calls the listener when a primary may have changed, until the result is run. */
    Runnable watch(Runnable listener);
}
