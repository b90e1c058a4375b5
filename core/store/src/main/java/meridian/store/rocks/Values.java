package meridian.store.rocks;

import meridian.store.KeyValue;

/** Loads the values that versions omit. */
public interface Values {
    KeyValue whole(Version version);
}
