package meridian.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import meridian.access.AccessChange;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.client.AccessException;
import meridian.client.Bytes;
import meridian.client.Detour;
import meridian.client.KeyRange;
import meridian.client.KeyValue;
import meridian.client.LockHold;
import meridian.client.Meridian;
import meridian.client.ServedStore;
import meridian.client.Session;
import meridian.client.SessionLostException;
import meridian.client.Watch;
import meridian.client.WatchSignal;
import meridian.store.Accounts;
import meridian.store.Reply;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(180)
class LoginTest {
    @TempDir
    private Path folder;

    private ServedStore served;

    @BeforeEach
    void start() throws Exception {
        served = new ServedStore(folder);
        Accounts accounts = served.store().accounts();
        done(accounts.addUser("root", "secret"));
        done(accounts.change(new AccessChange.AddRole("root")));
        done(accounts.change(new AccessChange.GrantRole("root", "root")));
        done(accounts.addUser("ann", "anns"));
        done(accounts.change(new AccessChange.AddRole("jobs")));
        done(accounts.change(new AccessChange.GrantPermission(
                "jobs",
                new Permission(
                        Permission.Action.READ_WRITE,
                        meridian.base.Bytes.utf8("job"),
                        meridian.base.Bytes.utf8("joc")))));
        done(accounts.change(new AccessChange.GrantRole("ann", "jobs")));
    }

    @AfterEach
    void stop() {
        served.close();
    }

    private static void done(CompletableFuture<Reply<Long>> change) throws Exception {
        assertThat(change.get(60, TimeUnit.SECONDS)).isInstanceOf(Reply.Done.class);
    }

    private Accounts root() throws Exception {
        Reply<String> token =
                served.store().accounts().login("root", "secret", "here").get(60, TimeUnit.SECONDS);
        Reply<Caller> caller = served.store()
                .accounts()
                .identify(((Reply.Done<String>) token).value())
                .get(60, TimeUnit.SECONDS);
        return served.store().as(((Reply.Done<Caller>) caller).value()).accounts();
    }

    private void enable() throws Exception {
        done(served.store().accounts().enable());
    }

    private Meridian ann() {
        return served.builder().login("ann", "anns").connect();
    }

    @Test
    void a_logged_in_client_has_exactly_the_permissions_of_its_roles() throws Exception {
        enable();
        try (Meridian ann = ann()) {
            ann.kv().put("job-1", "v");
            try (LockHold hold = ann.lock("job").lock()) {
                assertThat(ann.kv().txn().ifHeld(hold).commit().succeeded()).isTrue();
            }
            assertThatThrownBy(() -> ann.kv().put("other", "v"))
                    .isInstanceOf(AccessException.class)
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> ann.watch("other")).isInstanceOf(AccessException.class);
            try (Watch watch = ann.watchFrom(KeyRange.key("other"), 1)) {
                assertThatThrownBy(watch::next).isInstanceOf(AccessException.class);
            }
            assertThatThrownBy(() -> ann.lock("other").lock()).isInstanceOf(AccessException.class);
        }
    }

    @Test
    void a_client_without_a_login_gets_an_error() throws Exception {
        enable();
        try (Meridian outsider = served.client()) {
            assertThatThrownBy(() -> outsider.kv().get("job-1"))
                    .isInstanceOf(AccessException.class)
                    .hasMessageContaining("needs a login");
        }
        try (Meridian wrong = served.builder().login("ann", "bobs").connect()) {
            assertThatThrownBy(() -> wrong.kv().get("job-1")).isInstanceOf(AccessException.class);
        }
        try (Meridian created = served.builder().token("made up").connect()) {
            assertThatThrownBy(() -> created.kv().get("job-1")).isInstanceOf(AccessException.class);
        }
    }

    @Test
    void a_token_works_while_it_is_valid() throws Exception {
        enable();
        Reply<String> token =
                served.store().accounts().login("ann", "anns", "here").get(60, TimeUnit.SECONDS);
        try (Meridian ann =
                served.builder().token(((Reply.Done<String>) token).value()).connect()) {
            ann.kv().put("job-1", "v");
            done(root().changePassword("ann", "new"));
            assertThatThrownBy(() -> ann.kv().put("job-1", "w")).isInstanceOf(AccessException.class);
        }
    }

    /** A new password invalidates all tokens; setting the same one again lets the client log in again automatically. */
    @Test
    void the_client_logs_in_again_when_its_token_expires() throws Exception {
        enable();
        try (Meridian ann = ann();
                Session session = ann.openSession(Duration.ofSeconds(60));
                Watch watch = ann.watch(KeyRange.prefix("job-"))) {
            ann.kv().put("job-1", "v");
            done(root().changePassword("ann", "anns"));
            ann.kv().put("job-1", "w");
            assertThat(ann.kv().get("job-1").map(KeyValue::value)).contains(Bytes.utf8("w"));
            session.requireAlive();
            assertThat(watch.next()).isInstanceOf(WatchSignal.Changes.class);
        }
    }

    /** An invalid token is handled independently of earlier connection failures. */
    @Test
    void a_watch_logs_in_again_after_an_outage() throws Exception {
        enable();
        try (Detour detour = new Detour(served.address(0));
                Meridian far =
                        Meridian.builder(detour.address()).login("ann", "anns").connect();
                Watch watch = far.watch(KeyRange.prefix("job-"));
                Meridian ann = ann()) {
            done(root().changePassword("ann", "anns"));
            detour.lose(WatchGrpc.getWatchMethod(), 5);
            ann.kv().put("job-1", "v");
            assertThat(watch.next()).isInstanceOf(WatchSignal.Changes.class);
            assertThat(detour.toLose(WatchGrpc.getWatchMethod())).isNegative();
        }
    }

    /** Later requests would otherwise wait for the login's whole timeout. */
    @Test
    void a_hanging_login_hides_no_loss_and_does_not_block_closing() throws Exception {
        enable();
        try (Detour detour = new Detour(served.address(0))) {
            Meridian far = Meridian.builder(detour.address())
                    .login("ann", "anns")
                    .timeLimit(Duration.ofMinutes(2))
                    .connect();
            Queue<SessionLostException> reported = new ConcurrentLinkedQueue<>();
            far.openSession(Duration.ofSeconds(2)).onLost(reported::add);
            far.openSession(Duration.ofMinutes(2));
            detour.lose(AuthGrpc.getAuthenticateMethod(), Integer.MAX_VALUE);
            done(root().changePassword("ann", "anns"));
            Await.until("the listener was told", () -> !reported.isEmpty());
            Thread closing = Thread.ofVirtual().start(far::close);
            Await.until("it is closed", () -> !closing.isAlive());
        }
    }

    @Test
    void a_login_is_harmless_while_access_control_is_off_and_works_once_it_is_on() throws Exception {
        try (Meridian ann = ann()) {
            ann.kv().put("other", "v");
            enable();
            ann.kv().put("job-1", "v");
            assertThatThrownBy(() -> ann.kv().put("other", "v")).isInstanceOf(AccessException.class);
        }
    }
}
