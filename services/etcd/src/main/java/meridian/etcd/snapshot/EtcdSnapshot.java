package meridian.etcd.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.rocks.BrokenSnapshot;
import meridian.store.state.ContentSink;

/**
 * An etcd snapshot: {@code etcdctl snapshot save} copies the database file and appends its SHA-256. The database file
 * of a stopped member works too.
 */
public record EtcdSnapshot(Disk disk, Path file) {
    private static final int DIGEST = 32;
    private static final int CHUNK = 1 << 20;
    private static final int TTL_FIELD = 2;
    private static final int ID_FIELD = 1;

    public static boolean isOne(Disk disk, Path file) {
        return BoltReader.isOne(disk, file);
    }

    /** Reads the whole file. Throws {@link BrokenSnapshot} if it is corrupt. */
    public void check() {
        digest(new BoltReader(disk, file));
    }

    /** The SHA-256 of the database, which the file ends with if it is a snapshot. */
    private byte[] digest(BoltReader reader) {
        long size = disk.size(file);
        boolean hasDigest = size % 512 == DIGEST;
        long end = hasDigest ? size - DIGEST : size;
        if (reader.end() > end) {
            throw new BrokenSnapshot(file, "it is cut off");
        }
        MessageDigest sha = Hashes.sha256();
        for (long offset = 0; offset < end; offset += CHUNK) {
            sha.update(disk.read(file, offset, (int) Math.min(CHUNK, end - offset)));
        }
        byte[] digest = sha.digest();
        if (hasDigest && !MessageDigest.isEqual(digest, disk.read(file, end, DIGEST))) {
            throw new BrokenSnapshot(file, "its content does not match its checksum");
        }
        return digest;
    }

    /** Exports all client data. */
    public void read(ContentSink sink) {
        BoltReader reader = new BoltReader(disk, file);
        byte[] digest = digest(reader);
        reader.forEach("authRoles", (_, row) -> role(parse(Role.parser(), row), sink));
        reader.forEach("authUsers", (_, row) -> user(parse(User.parser(), row), sink));
        reader.forEach("auth", (key, row) -> {
            if (key.equals(Bytes.utf8("authEnabled")) && row.length() == 1 && row.array()[0] == 1) {
                sink.access(new AccessChange.Enable(tokenKey(digest)));
            }
        });
        reader.forEach("lease", (_, row) -> sink.lease(lease(row)));
        reader.forEach("key", (key, row) -> change(key.array(), row, sink));
        long[] compacted = {0};
        reader.forEach("meta", (key, row) -> {
            if (key.equals(Bytes.utf8("scheduledCompactRev"))) {
                compacted[0] = revision(row.array());
            }
        });
        sink.finish(compacted[0]);
    }

    /**
     * Deterministic, so that restoring the same file on several machines gives the same state; the file contains all
     * data anyway.
     */
    private static Bytes tokenKey(byte[] digest) {
        MessageDigest sha = Hashes.sha256();
        sha.update("what signs tokens".getBytes(StandardCharsets.UTF_8));
        return Bytes.wrap(sha.digest(digest));
    }

    private static void role(Role role, ContentSink sink) {
        String name = role.getName().toStringUtf8();
        if (name.equals("root")) {
            return; // It always exists, and has all permissions.
        }
        sink.access(new AccessChange.AddRole(name));
        role.getKeyPermissionList()
                .forEach(granted -> sink.access(new AccessChange.GrantPermission(name, permission(granted))));
    }

    private static Permission permission(io.etcd.jetcd.api.Permission granted) {
        Permission.Action kind = switch (granted.getPermType()) {
            case READ -> Permission.Action.READ;
            case WRITE -> Permission.Action.WRITE;
            case READWRITE, UNRECOGNIZED -> Permission.Action.READ_WRITE;
        };
        return new Permission(kind, bytes(granted.getKey()), bytes(granted.getRangeEnd()));
    }

    private static void user(User user, ContentSink sink) {
        String name = user.getName().toStringUtf8();
        sink.access(new AccessChange.AddUser(name, user.getPassword().toStringUtf8()));
        user.getRolesList().forEach(role -> sink.access(new AccessChange.GrantRole(name, role)));
    }

    /** Its TTL restarts. The message is not among those that clients know. */
    private Store.Lease lease(Bytes row) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(row.array());
            long id = 0;
            long seconds = 0;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case ID_FIELD -> id = in.readInt64();
                    case TTL_FIELD -> seconds = in.readInt64();
                    default -> in.skipField(tag);
                }
            }
            return new Store.Lease(id, Duration.ofSeconds(seconds));
        } catch (IOException e) {
            throw new BrokenSnapshot(file, "a lease is unreadable");
        }
    }

    private void change(byte[] key, Bytes row, ContentSink sink) {
        io.etcd.jetcd.api.KeyValue stored = parse(io.etcd.jetcd.api.KeyValue.parser(), row);
        boolean isDeletion = key.length == REVISION + 1;
        KeyValue keyValue = new KeyValue(
                bytes(stored.getKey()),
                bytes(stored.getValue()),
                stored.getCreateRevision(),
                revision(key),
                stored.getVersion(),
                stored.getLease());
        sink.change(isDeletion ? WatchEvent.Kind.DELETE : WatchEvent.Kind.PUT, keyValue);
    }

    /** Eight bytes of the revision, an underscore, and eight of the change's number in it; a {@code t} for deletions. */
    static final int REVISION = 2 * Long.BYTES + 1;

    private long revision(byte[] key) {
        if (key.length < REVISION) {
            throw new BrokenSnapshot(file, "a revision is unreadable");
        }
        return ByteBuffer.wrap(key).getLong();
    }

    private <T> T parse(Parser<T> parser, Bytes row) {
        try {
            return parser.parseFrom(UnsafeByteOperations.unsafeWrap(row.array()));
        } catch (InvalidProtocolBufferException e) {
            throw new BrokenSnapshot(file, "a row is unreadable");
        }
    }

    private static Bytes bytes(ByteString string) {
        return Bytes.wrap(string.toByteArray());
    }
}
