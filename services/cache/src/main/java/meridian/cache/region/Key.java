package meridian.cache.region;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import meridian.base.Bytes;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;

/** A key of one of the clients' databases. */
record Key(int database, Bytes name) {
    Key(Database database, byte[] name) {
        this(database.number(), Bytes.wrap(name));
    }

    byte[] bytes() {
        return name.array();
    }

    /** Runs a command on it. */
    void apply(Cache cache, String command, Object... arguments) {
        List<Object> args = new ArrayList<>(List.of(command, bytes()));
        Collections.addAll(args, arguments);
        cache.apply(cache.database(database), args.toArray());
    }
}
