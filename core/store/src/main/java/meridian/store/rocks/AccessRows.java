package meridian.store.rocks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import meridian.access.Access;
import meridian.access.AccessCodec;
import meridian.base.ByteReader;
import meridian.base.ByteReader.Malformed;
import meridian.base.ByteWriter;

/** RocksDB layout of users, roles, tokens and shared access settings: one row each. */
public final class AccessRows {
    private static final int VERSION = 1;
    private static final int SWITCH = 1;
    private static final int USER = 2;
    private static final int ROLE = 3;
    private static final int TOKEN = 4;
    private static final byte[] SWITCH_KEY = {SWITCH};
    private static final int CAPACITY = 128;

    private AccessRows() {}

    public static Access read(Stored stored) {
        NavigableMap<String, Access.User> users = new TreeMap<>();
        NavigableMap<String, Access.Role> roles = new TreeMap<>();
        NavigableMap<String, Access.Token> tokens = new TreeMap<>();
        scan(stored, USER, AccessCodec::readUser).forEach(user -> users.put(user.name(), user));
        scan(stored, ROLE, AccessCodec::readRole).forEach(role -> roles.put(role.name(), role));
        scan(stored, TOKEN, AccessCodec::readToken)
                .forEach(token -> tokens.put(token.content().id(), token));
        return stored.row(ColumnFamily.ACCESS, SWITCH_KEY)
                .map(AccessRows::reader)
                .map(row -> new Access(row.bool(), row.varint(), row.bytes(), users, roles, tokens))
                .orElse(Access.EMPTY);
    }

    private static <T> List<T> scan(Stored stored, int kind, BiFunction<String, ByteReader, T> read) {
        List<T> all = new ArrayList<>();
        try (Scan scan = stored.scan(ColumnFamily.ACCESS, new byte[] {(byte) kind}, new byte[] {(byte) (kind + 1)})) {
            for (; scan.isValid(); scan.next()) {
                byte[] key = scan.key();
                String name = new ByteReader(key, 1, key.length).text();
                all.add(read.apply(name, reader(scan.value())));
            }
        }
        return all;
    }

    public static void write(Access before, Access now, BatchBuilder batch) {
        batch.put(
                ColumnFamily.ACCESS,
                SWITCH_KEY,
                writer().bool(now.enabled())
                        .varint(now.revision())
                        .bytes(now.tokenKey())
                        .toArray());
        write(before.users(), now.users(), USER, AccessCodec::writeUser, batch);
        write(before.roles(), now.roles(), ROLE, AccessCodec::writeRole, batch);
        write(before.tokens(), now.tokens(), TOKEN, AccessCodec::writeToken, batch);
    }

    private static <T> void write(
            Map<String, T> before,
            Map<String, T> now,
            int kind,
            BiConsumer<ByteWriter, T> content,
            BatchBuilder batch) {
        for (String name : before.keySet()) {
            if (!now.containsKey(name)) {
                batch.delete(ColumnFamily.ACCESS, key(kind, name));
            }
        }
        now.forEach((name, value) -> {
            if (!Objects.equals(before.get(name), value)) {
                ByteWriter row = writer();
                content.accept(row, value);
                batch.put(ColumnFamily.ACCESS, key(kind, name), row.toArray());
            }
        });
    }

    private static byte[] key(int kind, String name) {
        return new ByteWriter(CAPACITY).u8(kind).text(name).toArray();
    }

    private static ByteWriter writer() {
        return new ByteWriter(CAPACITY).u8(VERSION);
    }

    private static ByteReader reader(byte[] row) {
        ByteReader reader = new ByteReader(row);
        int version = reader.u8();
        if (version != VERSION) {
            throw new Malformed("a row of format " + version + " where " + VERSION + " is known");
        }
        return reader;
    }
}
