package meridian.cli.application;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.component.Component;
import meridian.component.ResourceKinds;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.ResourceType;
import meridian.etcd.service.LaterFields;
import meridian.protocol.GrantPermissionRequest;
import meridian.protocol.ListPermissionsRequest;
import meridian.protocol.Resource;
import meridian.protocol.ResourcePermission;
import meridian.protocol.RevokePermissionRequest;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/** An application's role, and its user, which has no password. Every application has them. */
public final class RoleResource implements ResourceType<RoleResource.Spec> {
    static final FileSection SECTION = new FileSection("role", "role of", FileSection.Content.SINGLE);
    private static final String PREFIX = "app-";
    private static final Pattern GRANT = Pattern.compile("(read|write|readwrite|admin) (?!keys )(\\S+) (\\S+)");

    private final ResourceKinds kinds;
    private final List<String> implied;

    /** @param grants sorted */
    public record Spec(List<String> grants) {}

    /** @param implied the grants for the application's resources */
    RoleResource(List<Component<?>> components, List<String> implied) {
        this.kinds = ResourceKinds.of(components.stream());
        this.implied = implied;
    }

    /** The name of the application's user and role. */
    public static String accountOf(String application) {
        return PREFIX + application;
    }

    @Override
    public FileSection section() {
        return SECTION;
    }

    @Override
    public ObjectNode schema() {
        return Description.of(this::read, "The application's role");
    }

    @Override
    public Spec parse(Declaration declaration) {
        return ConfigFile.readUntrusted(declaration.yaml(), this::read);
    }

    private Spec read(Fields fields) {
        Kind<String> grant = Kind.of(
                "ACTION KIND NAME, such as 'read group shop-*', with a KIND of `role grant --on` other than keys",
                "read space:shop *",
                text -> {
                    Matcher parts = GRANT.matcher(text);
                    Declaration.require(parts.matches() && kinds.contains(parts.group(2)), "is not a grant");
                    return text;
                });
        Map<Resource, String> grants = new HashMap<>();
        Stream.concat(
                        implied.stream(),
                        fields
                                .values(
                                        "grants",
                                        grant,
                                        "Further grants. One for a resource of the file replaces its default.")
                                .stream())
                .forEach(each -> grants.put(permission(each).getResource(), each));
        return new Spec(grants.values().stream().sorted().toList());
    }

    private static ResourcePermission permission(String grant) {
        String[] words = grant.split(" ", 3);
        return ResourcePermission.newBuilder()
                .setAction(ResourcePermission.Action.valueOf(
                        words[0].replace("readwrite", "read_write").toUpperCase(Locale.ROOT)))
                .setResource(Resource.newBuilder()
                        .setKind(words[1])
                        .setName(Text.bytes(words[2].replaceFirst("\\*$", "")))
                        .setPrefix(words[2].endsWith("*")))
                .build();
    }

    private static String text(ResourcePermission permission) {
        Resource resource = permission.getResource();
        return Kind.written(permission.getAction()).replace("-", "") + " " + resource.getKind() + " "
                + resource.getName().toStringUtf8() + (resource.getPrefix() ? "*" : "");
    }

    /** The applications whose user has its role, which is the last step of {@link #apply}. */
    @Override
    public Set<String> names(ApplyContext context) {
        return users(context.cluster()).stream()
                .filter(user -> user.startsWith(PREFIX)
                        && rolesOf(context.cluster(), user).contains(user))
                .map(user -> user.substring(PREFIX.length()))
                .collect(Collectors.toSet());
    }

    /** Refuses permissions that a file can neither show nor revoke. */
    public static void requireNoOtherPermissions(ClusterConnection cluster, String application) {
        String account = accountOf(application);
        if (users(cluster).contains(account)
                && !rolesOf(cluster, account).stream().allMatch(account::equals)) {
            throw new Failure("User " + account + " has other roles than its own: revoke them.");
        }
        if (roleExists(cluster, account)
                && cluster.accounts()
                                .roleGet(AuthRoleGetRequest.newBuilder()
                                        .setRole(account)
                                        .build())
                                .getPermCount()
                        > 0) {
            throw new Failure("Role " + account + " has grants on keys of the default space: revoke them.");
        }
    }

    public static List<String> rolesOf(ClusterConnection cluster, String user) {
        return cluster.accounts()
                .userGet(AuthUserGetRequest.newBuilder().setName(user).build())
                .getRolesList();
    }

    private static boolean roleExists(ClusterConnection cluster, String role) {
        return cluster.accounts()
                .roleList(AuthRoleListRequest.getDefaultInstance())
                .getRolesList()
                .contains(role);
    }

    public static List<String> users(ClusterConnection cluster) {
        return cluster.accounts()
                .userList(AuthUserListRequest.getDefaultInstance())
                .getUsersList();
    }

    public static List<ResourcePermission> permissions(ClusterConnection cluster, String role) {
        return cluster.access()
                .listPermissions(
                        ListPermissionsRequest.newBuilder().setRole(role).build())
                .getPermissionsList();
    }

    @Override
    public Spec get(ApplyContext context, String name) {
        return new Spec(permissions(context.cluster(), accountOf(name)).stream()
                .map(RoleResource::text)
                .sorted()
                .toList());
    }

    Optional<Spec> explicitGrants(ApplyContext context, String name) {
        List<String> grants = new ArrayList<>(
                names(context).contains(name) ? get(context, name).grants() : List.of());
        grants.removeAll(implied);
        return grants.isEmpty() ? Optional.empty() : Optional.of(new Spec(grants));
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        ClusterConnection cluster = context.cluster();
        String account = accountOf(name);
        if (!roleExists(cluster, account)) {
            cluster.accounts()
                    .roleAdd(AuthRoleAddRequest.newBuilder().setName(account).build());
        }
        setPermissions(
                cluster,
                account,
                wanted.grants().stream().map(RoleResource::permission).toList());
        if (!users(cluster).contains(account)) {
            cluster.accounts().userAdd(LaterFields.userWithoutPassword(account));
        }
        if (current.isEmpty()) {
            cluster.accounts()
                    .userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                            .setUser(account)
                            .setRole(account)
                            .build());
        }
    }

    /** A grant replaces the one for the same resource, so the application never lacks a permission that it keeps. */
    private static void setPermissions(ClusterConnection cluster, String role, List<ResourcePermission> wanted) {
        List<ResourcePermission> before = permissions(cluster, role);
        wanted.stream()
                .filter(each -> !before.contains(each))
                .forEach(each -> cluster.access()
                        .grantPermission(GrantPermissionRequest.newBuilder()
                                .setRole(role)
                                .setPermission(each)
                                .build()));
        permissions(cluster, role).stream()
                .filter(each -> !wanted.contains(each))
                .forEach(each -> cluster.access()
                        .revokePermission(RevokePermissionRequest.newBuilder()
                                .setRole(role)
                                .setResource(each.getResource())
                                .build()));
    }

    @Override
    public void delete(ApplyContext context, String name) {
        throw new IllegalStateException("Every application file declares its role");
    }
}
