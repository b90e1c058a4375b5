package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import meridian.client.internal.Deadline;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class SessionTest extends WithServedStore {
    private static final Duration SHORT = Duration.ofSeconds(2);

    private static void put(Meridian by, Session session) {
        by.kv().put(Bytes.utf8("k"), Bytes.utf8("v"), session.lease());
    }

    /**
     * Ended when the lease has lived twice as long as it would without being renewed. On a busy machine, a renewal that
     * finds two of three nodes gone takes a while.
     */
    @Test
    void it_lives_as_long_as_some_node_responds() {
        Duration timeToLive = Duration.ofSeconds(5);
        Session session = client.openSession(timeToLive);
        put(client, session);
        Deadline twice = Deadline.in(timeToLive.multipliedBy(2));
        served.stop(0);
        served.stop(1);
        Await.until("the time has passed", twice::hasPassed);
        assertThat(session.isAlive()).isTrue();
        session.requireAlive();
        assertThat(client.kv().get("k")).isPresent();
    }

    @Test
    void its_keys_are_gone_as_soon_as_it_is_closed() {
        Session session = client.openSession(Duration.ofSeconds(60));
        put(client, session);
        session.close();
        assertThat(client.kv().get("k")).isEmpty();
        assertThat(session.isAlive()).isFalse();
        assertThatThrownBy(session::requireAlive)
                .isInstanceOf(SessionLostException.class)
                .hasMessageContaining("closed");
    }

    @Test
    void its_keys_are_gone_as_soon_as_the_client_is_closed() {
        try (Meridian other = served.client()) {
            put(other, other.session());
            assertThat(client.kv().get("k")).isPresent();
        }
        assertThat(client.kv().get("k")).isEmpty();
    }

    @Test
    void it_is_lost_once_its_lease_could_have_expired_and_all_listeners_are_notified() {
        Session session = client.openSession(SHORT);
        Queue<String> reported = new ConcurrentLinkedQueue<>();
        session.onLost(loss -> reported.add("early: " + loss.getMessage()));
        served.stopAll();
        Await.until("it is lost", () -> !session.isAlive());
        Await.until("the listener was told", () -> !reported.isEmpty());
        session.onLost(loss -> reported.add("late: " + loss.getMessage()));
        Await.until("so was who came late", () -> reported.size() == 2);
        assertThat(reported).allMatch(it -> it.contains("no renewal was confirmed"));
        assertThatThrownBy(session::requireAlive).isInstanceOf(SessionLostException.class);
    }

    @Test
    void it_stays_lost_when_the_nodes_are_back() {
        Session session = client.openSession(SHORT);
        served.stopAll();
        Await.until("it is lost", () -> !session.isAlive());
        served.start(0);
        assertThatThrownBy(session::requireAlive).isInstanceOf(SessionLostException.class);
        assertThat(client.openSession(SHORT).isAlive()).isTrue();
        assertThat(session.isAlive()).isFalse();
    }

    @Test
    void it_is_lost_when_its_lease_is_revoked() {
        Session session = client.openSession(SHORT);
        Queue<SessionLostException> reported = new ConcurrentLinkedQueue<>();
        session.onLost(reported::add);
        session.lease().close();
        Await.until("it is told", () -> !reported.isEmpty());
        assertThat(reported.peek()).hasMessageContaining("gone");
        assertThat(session.isAlive()).isFalse();
    }

    @Test
    void the_clients_own_session_is_reused_until_it_is_lost() {
        Session first = client.session();
        assertThat(client.session()).isSameAs(first);
        first.lease().close();
        Await.until("it is lost", () -> !first.isAlive());
        assertThat(client.session()).isNotSameAs(first);
        assertThat(client.session().isAlive()).isTrue();
    }

    /** If no node responds, opening a session fails only at the timeout. */
    private static Thread openingInVain(Meridian by) {
        Thread opening = Thread.ofVirtual().start(() -> {
            try {
                by.session();
            } catch (MeridianException _) {
                // Expected.
            }
        });
        Await.until("it waits for a node", () -> opening.getState() == Thread.State.WAITING);
        return opening;
    }

    @Test
    void a_listener_is_notified_of_a_loss_while_another_session_is_being_opened() throws Exception {
        Meridian patient = served.builder().timeLimit(Duration.ofMinutes(2)).connect();
        Queue<SessionLostException> reported = new ConcurrentLinkedQueue<>();
        patient.openSession(SHORT).onLost(reported::add);
        served.stopAll();
        Thread opening = openingInVain(patient);
        Await.until("the listener was told", () -> !reported.isEmpty());
        patient.close();
        opening.join();
    }

    @Test
    void a_client_closes_also_while_a_session_is_being_opened() throws Exception {
        Meridian patient = served.builder().timeLimit(Duration.ofMinutes(2)).connect();
        served.stopAll();
        Thread opening = openingInVain(patient);
        Thread closing = Thread.ofVirtual().start(patient::close);
        Await.until("it is closed", () -> !closing.isAlive());
        opening.join();
    }

    /** An overloaded client must neither lose its holds nor keep them longer. */
    @Test
    void renewals_and_releases_work_at_the_call_limit() throws Exception {
        client.latch("gate").trySetCount(1);
        try (Meridian busy =
                served.builder().callsMax(1).sessionTimeToLive(SHORT).connect()) {
            LockHold hold = busy.lock("job").lock();
            Deadline twice = Deadline.in(SHORT.multipliedBy(2));
            CompletableFuture<Boolean> waiting = busy.latch("gate").awaitAsync();
            assertThatThrownBy(() -> busy.kv().get("k")).hasMessageContaining("callsMax");
            Await.until("the time has passed", twice::hasPassed);
            assertThat(hold.release()).isTrue();
            assertThat(waiting).isNotDone();
        }
        assertThat(client.kv().list(KeyRange.prefix("job/")).entries()).isEmpty();
    }

    @Test
    void it_is_alive_when_opening_it_took_longer_than_its_ttl() throws Exception {
        served.stopAll();
        CompletableFuture<Session> opening =
                CompletableFuture.supplyAsync(() -> client.openSession(SHORT), Thread.ofVirtual()::start);
        Deadline later = Deadline.in(SHORT.plusMillis(500));
        Await.until("the TTL has passed", later::hasPassed);
        served.start(0);
        opening.get(60, TimeUnit.SECONDS).requireAlive();
    }
}
