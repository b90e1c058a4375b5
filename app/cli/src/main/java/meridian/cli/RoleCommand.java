package meridian.cli;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.Permission;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.protocol.GrantPermissionRequest;
import meridian.protocol.ListPermissionsRequest;
import meridian.protocol.Resource;
import meridian.protocol.ResourcePermission;
import meridian.protocol.RevokePermissionRequest;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for roles: permissions on keys and other named resources. */
final class RoleCommand {
    private RoleCommand() {}

    @Command(
            description = "Shows the roles with their permissions.",
            footer = {"", "Examples:", "  meridian role list --user root"})
    static final class ListRoles extends RemoteCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection session) {
            List<List<String>> rows = new ArrayList<>(List.of(List.of("ROLE", "MAY", "ON", "NAMES")));
            var roles = Json.array();
            for (String name : session.accounts()
                    .roleList(AuthRoleListRequest.getDefaultInstance())
                    .getRolesList()) {
                var permissions = roles.addObject().put("name", name).putArray("permissions");
                for (Permission permission : permissions(session, name)) {
                    rows.add(List.of(name, kind(permission), "keys", keys(permission)));
                    permissions.addObject().put("may", kind(permission)).put("keys", keys(permission));
                }
                for (ResourcePermission permission : others(session, name)) {
                    String may = Action.of(permission.getAction()).name();
                    Resource resource = permission.getResource();
                    String names = resource.getName().toStringUtf8() + (resource.getPrefix() ? "*" : "");
                    rows.add(List.of(name, may, resource.getKind(), names));
                    permissions
                            .addObject()
                            .put("may", may)
                            .put("on", resource.getKind())
                            .put("names", names);
                }
                if (permissions.isEmpty()) {
                    rows.add(List.of(name, "nothing", "", ""));
                }
            }
            output.print(() -> Json.object().set("roles", roles), () -> screen.table(rows));
        }

        private static List<Permission> permissions(ClusterConnection session, String name) {
            return session.accounts()
                    .roleGet(AuthRoleGetRequest.newBuilder().setRole(name).build())
                    .getPermList();
        }

        /** Returns the permissions on resources other than keys. An etcd server has none. */
        private static List<ResourcePermission> others(ClusterConnection session, String name) {
            try {
                return session.access()
                        .listPermissions(ListPermissionsRequest.newBuilder()
                                .setRole(name)
                                .build())
                        .getPermissionsList();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                    return List.of();
                }
                throw e;
            }
        }

        private static String kind(Permission permission) {
            return permission.getPermType().name().toLowerCase(Locale.ROOT);
        }

        private static String keys(Permission permission) {
            ByteString end = permission.getRangeEnd();
            String start = permission.getKey().toStringUtf8().replace("\0", "\\0");
            if (end.isEmpty()) {
                return start;
            }
            boolean open = end.size() == 1 && end.byteAt(0) == 0;
            return open ? "from '" + start + "'" : "'" + start + "' to '" + end.toStringUtf8() + "'";
        }
    }

    @Command(
            description = "Adds a role without permissions.",
            footer = {"", "Examples:", "  meridian role create reader --user root"})
    static final class Add extends ClusterCommand implements Runnable {
        @Parameters(paramLabel = "ROLE", description = "The new role.")
        private String role = "";

        @Override
        public void run() {
            remote.with(session -> session.accounts()
                    .roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build()));
            screen.print("Added " + role + ".");
        }
    }

    @Command(
            description = "Deletes a role and revokes it from all users.",
            footer = {"", "Examples:", "  meridian role delete reader --user root"})
    static final class Delete extends ClusterCommand implements Runnable {
        @Parameters(paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Override
        public void run() {
            remote.with(session -> session.accounts()
                    .roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build()));
            screen.print("Deleted " + role + ".");
        }
    }

    /** Permission types as written on the command line. */
    enum Action {
        read(ResourcePermission.Action.READ),
        write(ResourcePermission.Action.WRITE),
        readwrite(ResourcePermission.Action.READ_WRITE),
        admin(ResourcePermission.Action.ADMIN);

        private final ResourcePermission.Action message;

        Action(ResourcePermission.Action message) {
            this.message = message;
        }

        static Action of(ResourcePermission.Action message) {
            return Stream.of(values())
                    .filter(action -> action.message == message)
                    .findFirst()
                    .orElseThrow();
        }

        Permission.Type onKeys() {
            return switch (this) {
                case read -> Permission.Type.READ;
                case write -> Permission.Type.WRITE;
                case readwrite -> Permission.Type.READWRITE;
                case admin -> throw new Failure("Keys support only read, write or readwrite.");
            };
        }
    }

    /** Options that select the resources of a permission. */
    static final class Names {
        private static final String KEYS = "keys";

        @Option(names = "--prefix", description = "Treat the name as a prefix.")
        private boolean prefix;

        @Option(
                names = "--on",
                paramLabel = "KIND",
                description =
                        "The kind of resource, such as topic, files, cache or channel (default: ${DEFAULT-VALUE}).",
                defaultValue = KEYS)
        private String kind = KEYS;

        boolean areKeys() {
            return kind.equals(KEYS);
        }

        Resource resource(String name) {
            return Resource.newBuilder()
                    .setKind(kind)
                    .setName(Text.bytes(name))
                    .setPrefix(prefix)
                    .build();
        }
    }

    @Command(
            description = "Grants a role permission to read, write or administer keys or other named resources.",
            footer = {
                "",
                "Examples:",
                "  meridian role grant reader read config/ --prefix --user root",
                "  meridian role grant owner readwrite orders/42 --user root",
                "  meridian role grant analyst read orders- --prefix --on topic --user root",
                "  meridian role grant archive read '' --prefix --on files --user root"
            })
    static final class Grant extends ClusterCommand implements Runnable {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Parameters(index = "1", paramLabel = "ACTION", description = "read, write, readwrite or admin.")
        private Action action = Action.read;

        @Parameters(index = "2", paramLabel = "NAME", description = "The key or resource name.")
        private String name = "";

        @Mixin
        private Names names = new Names();

        @Override
        public void run() {
            remote.with(names.areKeys() ? this::grantKeys : this::grantOthers);
            screen.print("Granted " + action + " on " + names.kind + (names.prefix ? " with the prefix '" : " '") + name
                    + "' to role " + role + ".");
        }

        private Object grantKeys(ClusterConnection session) {
            Permission permission = Permission.newBuilder()
                    .setPermType(action.onKeys())
                    .setKey(start(name, names.prefix))
                    .setRangeEnd(end(name, names.prefix))
                    .build();
            return session.accounts()
                    .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                            .setName(role)
                            .setPerm(permission)
                            .build());
        }

        private Object grantOthers(ClusterConnection session) {
            return session.access()
                    .grantPermission(GrantPermissionRequest.newBuilder()
                            .setRole(role)
                            .setPermission(ResourcePermission.newBuilder()
                                    .setAction(action.message)
                                    .setResource(names.resource(name)))
                            .build());
        }
    }

    @Command(
            description = "Revokes the permission for exactly this name or prefix.",
            footer = {"", "Examples:", "  meridian role revoke reader config/ --prefix --user root"})
    static final class Revoke extends ClusterCommand implements Runnable {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
        private String role = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "The name exactly as granted.")
        private String name = "";

        @Mixin
        private Names names = new Names();

        @Override
        public void run() {
            remote.with(names.areKeys() ? this::revokeKeys : this::revokeOthers);
            screen.print("Revoked from " + role + ".");
        }

        private Object revokeKeys(ClusterConnection session) {
            return session.accounts()
                    .roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                            .setRole(role)
                            .setKey(start(name, names.prefix))
                            .setRangeEnd(end(name, names.prefix))
                            .build());
        }

        private Object revokeOthers(ClusterConnection session) {
            return session.access()
                    .revokePermission(RevokePermissionRequest.newBuilder()
                            .setRole(role)
                            .setResource(names.resource(name))
                            .build());
        }
    }

    /** The empty prefix matches all keys; as a range start it is one zero byte. */
    private static ByteString start(String key, boolean prefix) {
        return prefix && key.isEmpty() ? ByteString.copyFrom(new byte[1]) : Text.bytes(key);
    }

    private static ByteString end(String key, boolean prefix) {
        return prefix ? KeySelection.endOfPrefix(Text.bytes(key)) : ByteString.EMPTY;
    }
}
