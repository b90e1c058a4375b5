package meridian.etcd.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.Role;
import io.etcd.jetcd.api.User;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Hashes;
import meridian.etcd.service.EtcdPermission;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.state.ContentSink;

/**
 * Writes a store's content as a snapshot for {@code etcdctl snapshot restore}.
 *
 * <p>etcd supports only bcrypt password hashes. Users whose password was set here have none there, and if root is one
 * of them access control is off, since it could not be turned off otherwise.
 */
public final class EtcdSnapshotWriter implements ContentSink, AutoCloseable {
    private static final String ROOT = "root";
    private static final String BCRYPT = "$2";

    /** A user's options, which the stubs do not know: none are set, but etcd expects them to be there. */
    private static final UnknownFieldSet OPTIONS = UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(4, ByteString.EMPTY)
            .build();

    private final Disk disk;
    private final Path file;
    private final BoltWriter bolt;
    private final NavigableMap<String, Role.Builder> roles = new TreeMap<>();
    private final NavigableMap<String, User.Builder> users = new TreeMap<>();
    private final List<Store.Lease> leases = new ArrayList<>();
    private final BoltWriter.Bucket keys;
    private boolean enabled;
    private long revision;
    private long number;

    public EtcdSnapshotWriter(Disk disk, Path file) {
        this.disk = disk;
        this.file = file;
        this.bolt = new BoltWriter(disk, file.resolveSibling(file.getFileName() + ".pages"));
        this.keys = bolt.bucket("key");
    }

    @Override
    public void access(AccessChange change) {
        switch (change) {
            case AccessChange.AddRole(String name) ->
                roles.put(name, Role.newBuilder().setName(ByteString.copyFromUtf8(name)));
            case AccessChange.GrantPermission(String role, Permission permission) -> {
                if (EtcdPermission.isKnown(permission)) {
                    role(role).addKeyPermission(EtcdPermission.of(permission));
                }
            }
            case AccessChange.AddUser(String name, String hash) ->
                users.put(
                        name,
                        User.newBuilder()
                                .setName(ByteString.copyFromUtf8(name))
                                .setPassword(ByteString.copyFromUtf8(hash.startsWith(BCRYPT) ? hash : ""))
                                .setUnknownFields(OPTIONS));
            case AccessChange.GrantRole(String user, String role) -> user(user).addRoles(role);
            case AccessChange.Enable _ -> enabled = true;
            case AccessChange.Disable _,
                    AccessChange.DeleteUser _,
                    AccessChange.ChangePassword _,
                    AccessChange.RevokeRole _,
                    AccessChange.DeleteRole _,
                    AccessChange.RevokePermission _,
                    AccessChange.CreateToken _,
                    AccessChange.ReplaceTokenKey _,
                    AccessChange.RenewToken _,
                    AccessChange.SetExternalUser _,
                    AccessChange.RevokeToken _ -> throw new IllegalArgumentException("content begins from nothing");
        }
    }

    private Role.Builder role(String name) {
        return Objects.requireNonNull(roles.get(name), name);
    }

    private User.Builder user(String name) {
        return Objects.requireNonNull(users.get(name), name);
    }

    @Override
    public void lease(Store.Lease lease) {
        leases.add(lease);
    }

    @Override
    public void change(WatchEvent.Kind kind, KeyValue keyValue) {
        number = keyValue.modRevision() == revision ? number + 1 : 0;
        revision = keyValue.modRevision();
        io.etcd.jetcd.api.KeyValue.Builder row =
                io.etcd.jetcd.api.KeyValue.newBuilder().setKey(string(keyValue.key()));
        if (kind == WatchEvent.Kind.PUT) {
            row.setValue(string(keyValue.value()))
                    .setCreateRevision(keyValue.createRevision())
                    .setModRevision(keyValue.modRevision())
                    .setVersion(keyValue.version())
                    .setLease(keyValue.lease());
        }
        keys.put(revision(revision, number, kind), Bytes.wrap(row.build().toByteArray()));
    }

    private static Bytes revision(long revision, long number, WatchEvent.Kind kind) {
        boolean isDeletion = kind == WatchEvent.Kind.DELETE;
        ByteBuffer key = ByteBuffer.allocate(EtcdSnapshot.REVISION + (isDeletion ? 1 : 0));
        key.putLong(revision).put((byte) '_').putLong(number);
        if (isDeletion) {
            key.put((byte) 't');
        }
        return Bytes.wrap(key.array());
    }

    /** Writes the file atomically. */
    @Override
    public void finish(long compactedRevision) {
        keys.close();
        writeAccess();
        try (BoltWriter.Bucket bucket = bolt.bucket("lease")) {
            leases.stream()
                    .sorted((one, other) -> Long.compareUnsigned(one.id(), other.id()))
                    .forEach(lease -> bucket.put(number(lease.id()), row(lease)));
        }
        try (BoltWriter.Bucket bucket = bolt.bucket("meta")) {
            bucket.put(Bytes.utf8("consistent_index"), number(0));
            if (compactedRevision > 0) {
                Bytes compacted = revision(compactedRevision, 0, WatchEvent.Kind.PUT);
                bucket.put(Bytes.utf8("finishedCompactRev"), compacted);
                bucket.put(Bytes.utf8("scheduledCompactRev"), compacted);
            }
        }
        for (String name : List.of("alarm", "cluster", "members", "members_removed")) {
            bolt.bucket(name).close();
        }
        writeFile();
    }

    private void writeAccess() {
        User.Builder root = users.get(ROOT);
        boolean canLogIn = root != null && !root.getPassword().isEmpty();
        try (BoltWriter.Bucket bucket = bolt.bucket("auth")) {
            bucket.put(Bytes.utf8("authEnabled"), Bytes.wrap(new byte[] {(byte) (enabled && canLogIn ? 1 : 0)}));
            bucket.put(Bytes.utf8("authRevision"), number(1L + users.size() + roles.size()));
        }
        if (root != null) {
            // etcd also has a row for the root role.
            roles.putIfAbsent(ROOT, Role.newBuilder().setName(ByteString.copyFromUtf8(ROOT)));
        }
        try (BoltWriter.Bucket bucket = bolt.bucket("authRoles")) {
            roles.forEach((name, role) ->
                    bucket.put(Bytes.utf8(name), Bytes.wrap(role.build().toByteArray())));
        }
        try (BoltWriter.Bucket bucket = bolt.bucket("authUsers")) {
            users.forEach((name, user) ->
                    bucket.put(Bytes.utf8(name), Bytes.wrap(user.build().toByteArray())));
        }
    }

    private void writeFile() {
        Path draft = file.resolveSibling(file.getFileName() + ".part");
        MessageDigest sha = Hashes.sha256();
        try (Disk.Appender appender = disk.create(draft)) {
            disk.hide(draft);
            bolt.finish(piece -> {
                sha.update(piece);
                appender.write(piece);
            });
            appender.write(sha.digest());
            appender.force();
        }
        disk.rename(draft, file);
        disk.forceFolder(file.resolveSibling(""));
    }

    private static Bytes row(Store.Lease lease) {
        byte[] row = new byte[2 * (1 + 10)];
        CodedOutputStream out = CodedOutputStream.newInstance(row);
        try {
            out.writeInt64(1, lease.id());
            out.writeInt64(2, lease.timeToLive().toSeconds());
            return Bytes.wrap(Arrays.copyOf(row, out.getTotalBytesWritten()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bytes number(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static ByteString string(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    @Override
    public void close() {
        bolt.close();
    }
}
