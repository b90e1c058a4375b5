package meridian.chaos.attack;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import meridian.access.Permission;
import meridian.command.ClusterConnection;
import meridian.component.ResourceKinds;
import meridian.main.Components;
import meridian.protocol.CreateTokenRequest;
import meridian.protocol.GrantPermissionRequest;
import meridian.protocol.Resource;
import meridian.protocol.ResourcePermission;
import meridian.protocol.ResourcePermission.Action;
import meridian.zookeeper.ZkApi;

/** A user who attacks, with an API token. */
public record Attacker(String name, String token) {
    /** The name of the resources on which attackers have grants. */
    static final String RESOURCE = "mine";

    /**
     * Creates three users: one without permissions, one who may read one resource of every kind, and one who may do everything with
     * those resources.
     */
    public static List<Attacker> createAll(Channel node) {
        ClusterConnection cluster = new ClusterConnection(node, Duration.ofSeconds(30));
        List<Attacker> all = List.of(create(cluster, "guest"), create(cluster, "reader"), create(cluster, "owner"));
        for (String kind : ResourceKinds.of(Components.ALL.stream()).kinds()) {
            grant(cluster, "reader", kind, Action.READ);
            grant(
                    cluster,
                    "owner",
                    kind,
                    kind.equals(Permission.KEYS) || kind.endsWith(":") ? Action.READ_WRITE : Action.ADMIN);
        }
        return all;
    }

    private static Attacker create(ClusterConnection cluster, String name) {
        cluster.accounts()
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword("a long password")
                        .build());
        cluster.accounts().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        cluster.accounts()
                .userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser(name)
                        .setRole(name)
                        .build());
        return new Attacker(
                name,
                cluster.access()
                        .createToken(
                                CreateTokenRequest.newBuilder().setUser(name).build())
                        .getSecret());
    }

    /** Keys are granted by prefix, since one key is too little to attack with. */
    private static void grant(ClusterConnection cluster, String role, String kind, Action action) {
        Resource resource = Resource.newBuilder()
                .setKind(kind.endsWith(":") ? kind + RESOURCE : kind)
                .setName(ByteString.copyFromUtf8(kind.equals(ZkApi.KIND) ? "/" + RESOURCE : RESOURCE))
                .setPrefix(kind.equals(Permission.KEYS))
                .build();
        cluster.access()
                .grantPermission(GrantPermissionRequest.newBuilder()
                        .setRole(role)
                        .setPermission(ResourcePermission.newBuilder()
                                .setAction(action)
                                .setResource(resource))
                        .build());
    }

    String respLogin() {
        return Texts.resp("AUTH", name, token);
    }

    String header() {
        return "Authorization: " + token;
    }
}
