package meridian.cache.region;

import meridian.base.Bytes;
import meridian.cache.command.Dump;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Cache;

/**
 * Derives a key's visible value from its state. It uses commands, so that replicas, watchers and near caches are
 * notified.
 */
record Projection(Cache cache, States states) {
    /** @param news the change of the state that had this header */
    void update(KeyHeader before, Delta news) {
        KeyHeader head = news.head();
        if (!head.whole().equals(before.whole()) || head.shape() != before.shape()) {
            rebuild(news.key());
        } else {
            showFields(news);
            showEnd(news.key(), head);
        }
    }

    void rebuild(Key key) {
        Delta all = states.delta(key, states.names(key));
        KeyHeader head = all.head();
        Bytes value = head.whole().shown();
        if (head.shape() != RegisterLayout.WHOLE || value == null) {
            key.apply(cache, "del");
            showFields(all);
        } else if (head.whole().tag() == KeyHeader.PACKED) {
            key.apply(cache, "restore", 0, Dump.of(value.array()), "replace");
        } else {
            key.apply(cache, "set", (Object) value.array());
        }
        showEnd(key, head);
    }

    private void showFields(Delta delta) {
        RegisterLayout shape = delta.head().shape();
        delta.fields().forEach((name, register) -> {
            if (shape.has(name)) {
                shape.shown(register, cache.now())
                        .ifPresentOrElse(
                                field -> shape.put(cache, delta.key(), name, field),
                                () -> shape.remove(cache, delta.key(), name));
            }
        });
    }

    private void showEnd(Key key, KeyHeader head) {
        Keyspace keys = cache.database(key.database()).keys();
        long address = keys.find(key.bytes());
        if (address == Keyspace.NONE || keys.end(address) == head.end()) {
            return;
        }
        if (head.end() == Keyspace.NEVER) {
            key.apply(cache, "persist");
        } else {
            key.apply(cache, "pexpireat", head.end());
        }
    }
}
