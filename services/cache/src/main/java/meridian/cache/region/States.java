package meridian.cache.region;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.data.ByteHash;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;

/**
 * The CRDT states of a shard's keys. They are in hidden databases, so they count as its memory and survive a failover.
 */
final class States {
    private static final int ROOM = 128;

    private final Cache cache;
    private final List<Database> heads;
    private final List<Database> fields;

    States(Cache cache) {
        this.cache = cache;
        this.heads = cache.addHiddenDatabases();
        this.fields = cache.addHiddenDatabases();
    }

    KeyHeader head(Key key) {
        Keyspace keys = heads.get(key.database()).keys();
        long address = keys.find(key.bytes());
        return address == Keyspace.NONE
                ? KeyHeader.UNWRITTEN
                : KeyHeader.read(new ByteReader(keys.text(address).copy()));
    }

    private Optional<ByteHash> fields(Key key) {
        Keyspace keys = fields.get(key.database()).keys();
        long address = keys.find(key.bytes());
        return address == Keyspace.NONE ? Optional.empty() : Optional.ofNullable((ByteHash) keys.collection(address));
    }

    Register field(Key key, Bytes name) {
        return fields(key)
                .flatMap(hash -> Optional.<byte[]>ofNullable(hash.get(name.array())))
                .map(bytes -> Register.read(new ByteReader(bytes)))
                .orElse(Register.UNWRITTEN);
    }

    int fieldCount(Key key) {
        return fields(key).map(ByteHash::size).orElse(0);
    }

    Set<Bytes> names(Key key) {
        Set<Bytes> names = new HashSet<>();
        fields(key).ifPresent(hash -> hash.forEach((name, _) -> names.add(Bytes.wrap(name))));
        return names;
    }

    Delta delta(Key key, Set<Bytes> names) {
        return new Delta(
                key, head(key), names.stream().collect(Collectors.toMap(name -> name, name -> field(key, name))));
    }

    /** Returns the part that was new. */
    Optional<Delta> merge(Delta delta) {
        Key key = delta.key();
        KeyHeader before = head(key);
        KeyHeader after = before.merge(delta.head()).at(cache.now());
        if (!after.equals(before)) {
            cache.apply(
                    heads.get(key.database()),
                    "set",
                    key.bytes(),
                    after.write(new ByteWriter(ROOM)).toArray());
        }
        if (!after.whole().stamp().equals(before.whole().stamp())) {
            names(key).forEach(name -> put(key, name, after.surviving(field(key, name))));
        }
        Map<Bytes, Register> news = new HashMap<>();
        delta.fields().forEach((name, remote) -> {
            Register local = field(key, name);
            Register merged = after.surviving(local.merge(remote));
            if (!merged.equals(local)) {
                put(key, name, merged);
                news.put(name, merged);
            }
        });
        return news.isEmpty() && after.equals(before) ? Optional.empty() : Optional.of(new Delta(key, after, news));
    }

    void put(Key key, Bytes name, Register field) {
        Database database = fields.get(key.database());
        if (field.equals(Register.UNWRITTEN)) {
            cache.apply(database, "hdel", key.bytes(), name.array());
        } else {
            cache.apply(
                    database,
                    "hset",
                    key.bytes(),
                    name.array(),
                    field.write(new ByteWriter(ROOM)).toArray());
        }
    }

    void forget(Key key) {
        cache.apply(heads.get(key.database()), "del", key.bytes());
        cache.apply(fields.get(key.database()), "del", key.bytes());
    }

    /** How many keys have a state. */
    long size() {
        return heads.stream().mapToLong(database -> database.keys().size()).sum();
    }

    /** An incremental scan of all keys that have a state. */
    final class Scan {
        private int database;
        private long cursor;

        boolean hasMore() {
            return database < heads.size();
        }

        List<Key> next(int count) {
            List<Key> found = new ArrayList<>();
            while (hasMore() && found.isEmpty()) {
                Keyspace keys = heads.get(database).keys();
                cursor = keys.scan(
                        cursor, count, address -> found.add(new Key(database, Bytes.wrap(keys.key(address)))));
                database += cursor == 0 ? 1 : 0;
            }
            return found;
        }
    }

    Scan scan() {
        return new Scan();
    }
}
