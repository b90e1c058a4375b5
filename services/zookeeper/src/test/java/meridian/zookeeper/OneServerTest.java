package meridian.zookeeper;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.api.ResourceGrant;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.server.Tasks;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** With access control. The user anna may write below /apps/shop, and read /open itself. */
@Tag("node")
@Tag("smoke")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("try") // The close method of ZooKeeper's client may be interrupted.
class OneServerTest {
    private static final byte[] EMPTY = {};

    @AutoClose
    private final Servers servers =
            new Servers(TestCluster.ofSize(1).settings("access: {hashing-waiting-max: 4}"), "memory: 128MiB");

    private final ClusterCommands commands = servers.commands;

    @AutoClose
    private final ZooKeeper root;

    @AutoClose
    private final ZooKeeper anna;

    OneServerTest() throws Exception {
        commands.enableAccessControl("readwrite /apps/shop/ --prefix --on znode", "read /open --on znode");
        root = servers.client(0, "root:secret");
        for (String path : List.of("/apps", "/apps/shop", "/apps/shopping", "/open")) {
            create(root, path, CreateMode.PERSISTENT);
        }
        anna = servers.client(0, "anna:secret");
    }

    private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        return client.create(path, EMPTY, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    @Test
    void a_client_without_a_login_reads_nothing() throws Exception {
        try (ZooKeeper unauthenticated = servers.client(0)) {
            assertThatThrownBy(() -> unauthenticated.exists("/", false))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    @Test
    void a_wrong_password_fails() throws Exception {
        try (ZooKeeper unauthenticated = servers.client(0, "root:wrong")) {
            await(ZooKeeper.States.AUTH_FAILED, unauthenticated::getState);
        }
    }

    /** More clients log in at once than may wait for a check of their password. They connect again by themselves. */
    @Test
    void a_password_that_cannot_be_checked_is_not_reported_as_wrong() throws Exception {
        List<ZooKeeper> clients = new ArrayList<>();
        List<CompletableFuture<Code>> firstReads = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                clients.add(servers.client(0, "anna:secret"));
                firstReads.add(read(clients.getLast()));
            }

            assertThat(firstReads).map(CompletableFuture::join).containsOnly(Code.OK, Code.CONNECTIONLOSS);
            clients.forEach(client -> await(Code.OK, () -> read(client).join()));
        } finally {
            clients.stream()
                    .map(client -> Tasks.supply(() -> client.close(1000)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static CompletableFuture<Code> read(ZooKeeper client) {
        CompletableFuture<Code> result = new CompletableFuture<>();
        client.exists("/open", false, (code, _, _, _) -> result.complete(Code.get(code)), null);
        return result;
    }

    @Test
    void refusals_keep_their_place_among_the_responses_and_are_audited() {
        List<Integer> codes = new CopyOnWriteArrayList<>();

        Stream.of("/apps/shop", "/apps/shopping", "/apps/shop", "/open")
                .forEach(path -> anna.setData(path, EMPTY, -1, (code, _, _, _) -> codes.add(code), null));

        await(List.of(0, -102, 0, -102), () -> codes);
        await(
                "an audit entry",
                () -> Bytes.wrap(Machine.disk()
                                .read(servers.cluster.dataFolder(0).resolve("audit.jsonl")))
                        .toUtf8(),
                text -> text.contains("Zookeeper/write"));
    }

    @Test
    void each_operation_of_a_transaction_is_checked() {
        assertThatThrownBy(() -> anna.multi(List.of(Op.check("/apps/shop", -1), Op.delete("/apps/shopping", -1))))
                .isInstanceOf(KeeperException.NoAuthException.class);
    }

    @Test
    void a_sequence_number_cannot_leave_the_grant() throws Exception {
        assertThat(create(anna, "/apps/shop/n-", CreateMode.EPHEMERAL_SEQUENTIAL))
                .startsWith("/apps/shop/n-0");
        assertThatThrownBy(() -> create(anna, "/apps/shop", CreateMode.EPHEMERAL_SEQUENTIAL))
                .isInstanceOf(KeeperException.NoAuthException.class);
    }

    @Test
    void the_parents_of_a_grant_exist_but_cannot_be_listed() throws Exception {
        assertThat(anna.exists("/apps", false)).isNotNull();
        assertThat(commands.fails("zk ls /apps --user anna")).contains("Permission denied");
    }

    @Test
    void a_recursive_watch_omits_the_paths_that_its_user_may_not_read() throws Exception {
        BlockingQueue<String> paths = new LinkedBlockingQueue<>();
        anna.addWatch(
                "/open",
                event -> Optional.ofNullable(event.getPath()).ifPresent(paths::add),
                AddWatchMode.PERSISTENT_RECURSIVE);

        create(root, "/open/secret", CreateMode.EPHEMERAL);
        root.setData("/open", EMPTY, -1);

        assertThat(paths.take()).isEqualTo("/open");
    }

    /** Dubbo sets this ACL, and the instances of an application have a different token on each node. */
    @Test
    void the_creators_acl_admits_its_user_with_another_token() throws Exception {
        anna.create("/apps/shop/provider", EMPTY, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        String token = commands.done("token create --user anna").strip();

        try (ZooKeeper other = servers.client(0, "anna:" + token)) {
            assertThat(other.getData("/apps/shop/provider", false, null)).isEmpty();
        }
    }

    @Test
    void an_application_is_granted_the_znode_with_its_name_but_never_that_of_zookeeper() {
        ZooKeeperComponent component = new ZooKeeperComponent();

        assertThat(component.applicationGrants("shop"))
                .map(ResourceGrant::toString)
                .containsExactly("readwrite znode /shop/*");
        assertThat(component.applicationGrants("zookeeper")).isEmpty();
    }

    @Test
    void an_acl_names_the_user_and_binds_all_but_the_commands_of_an_admin() throws Exception {
        anna.create("/apps/shop/own", Bytes.utf8("mine").array(), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

        assertThatThrownBy(() -> root.getData("/apps/shop/own", false, null))
                .isInstanceOf(KeeperException.NoAuthException.class);
        Stream.of("anna", "root")
                .forEach(user -> assertThat(commands.done("zk get /apps/shop/own --user " + user))
                        .isEqualTo("mine\n"));
    }

    @Test
    void a_revoked_token_ends_its_session() throws Exception {
        String token = commands.done("token create --user anna").strip();
        try (ZooKeeper client = servers.client(0, "anna:" + token)) {
            CountDownLatch deleted = new CountDownLatch(1);
            root.exists(create(client, "/apps/shop/lock", CreateMode.EPHEMERAL), _ -> deleted.countDown());

            commands.done("token revoke " + token.split("_", -1)[1] + " --user anna");

            assertThat(deleted.await(Servers.SESSION_MILLIS / 2, TimeUnit.MILLISECONDS))
                    .isTrue();
        }
    }

    @Test
    void a_session_cannot_be_taken_over_with_the_password_that_zookeeper_derives() throws Exception {
        byte[] derived = new byte[16];
        new Random(root.getSessionId() ^ 0xB3415C00L).nextBytes(derived);

        try (ZooKeeper thief =
                new ZooKeeper(servers.address(0), Servers.SESSION_MILLIS, _ -> {}, root.getSessionId(), derived)) {
            await(ZooKeeper.States.CLOSED, thief::getState);
        }
        assertThat(root.exists("/", false)).isNotNull();
    }

    @Test
    void a_huge_acl_is_refused() {
        List<ACL> acl =
                Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("digest", "a:" + "x".repeat(10_000))));

        assertThatThrownBy(() -> anna.setACL("/apps/shop", acl, -1))
                .isInstanceOf(KeeperException.InvalidACLException.class);
    }

    @Test
    void four_letter_commands_name_no_path() throws Exception {
        int port = servers.cluster.port(0, "zookeeper");

        assertThat(FourLetterWordMain.send4LetterWord("127.0.0.1", port, "mntr"))
                .contains("zk_server_state\tleader")
                .doesNotContain("apps");
        assertThat(FourLetterWordMain.send4LetterWord("127.0.0.1", port, "dump"))
                .contains("not in the whitelist");
    }

    @Test
    void a_full_tree_refuses_writes_until_znodes_are_deleted() throws Exception {
        create(root, "/large", CreateMode.PERSISTENT);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 40; i++) {
                        root.create(
                                "/large/" + i, new byte[1_000_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    }
                })
                .isInstanceOf(KeeperException.QuotaExceededException.class);

        commands.done("zk rm /large --recursive --yes --user root");

        create(root, "/large", CreateMode.PERSISTENT);
    }

    @Test
    @Tag("long")
    void writes_of_several_times_the_heap_are_served_and_their_logs_are_purged() throws Exception {
        create(root, "/rewritten", CreateMode.PERSISTENT);
        for (int i = 0; i < 500; i++) {
            root.setData("/rewritten", new byte[1_000_000], i);
        }

        await(false, () -> Machine.disk().exists(servers.folder(0).resolve("data/version-2/log.100000001")));
    }
}
