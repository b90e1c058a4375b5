package meridian.etcd.service;

import com.google.protobuf.ByteString;
import meridian.access.Permission;
import meridian.etcd.EtcdErrors;

/** Permissions on keys, as etcd's messages have them. */
public final class EtcdPermission {
    private EtcdPermission() {}

    /** Whether etcd can represent the permission; it has no resources other than keys. */
    public static boolean isKnown(Permission permission) {
        return permission.kind().equals(Permission.KEYS);
    }

    public static io.etcd.jetcd.api.Permission of(Permission permission) {
        return io.etcd.jetcd.api.Permission.newBuilder()
                .setPermType(
                        switch (permission.action()) {
                            case READ -> io.etcd.jetcd.api.Permission.Type.READ;
                            case WRITE -> io.etcd.jetcd.api.Permission.Type.WRITE;
                            case READ_WRITE, ADMIN -> io.etcd.jetcd.api.Permission.Type.READWRITE;
                        })
                .setKey(ByteString.copyFrom(permission.name().array()))
                .setRangeEnd(ByteString.copyFrom(permission.end().array()))
                .build();
    }

    static Permission read(io.etcd.jetcd.api.Permission permission) {
        Permission.Action action = switch (permission.getPermType()) {
            case READ -> Permission.Action.READ;
            case WRITE -> Permission.Action.WRITE;
            case READWRITE -> Permission.Action.READ_WRITE;
            case UNRECOGNIZED -> throw EtcdErrors.because(EtcdErrors.PERMISSION_NOT_GIVEN);
        };
        return new Permission(
                action, ByteStrings.toBytes(permission.getKey()), ByteStrings.toBytes(permission.getRangeEnd()));
    }
}
