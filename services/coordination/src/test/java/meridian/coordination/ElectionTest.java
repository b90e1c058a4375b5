package meridian.coordination;

import static meridian.coordination.CoordinationFixture.await;
import static meridian.coordination.CoordinationFixture.bytes;
import static meridian.coordination.CoordinationFixture.done;
import static meridian.coordination.CoordinationFixture.held;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.store.KeyValue;
import meridian.store.StoreError;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionTest {
    @TempDir
    Path folder;

    private CoordinationFixture fixture;
    private Election election;

    @BeforeEach
    void open() {
        fixture = new CoordinationFixture(folder);
        election = fixture.coordination().election(bytes("chair"));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private Optional<String> leader() {
        return done(await(election.leader())).map(leader -> leader.value().toUtf8());
    }

    @Test
    void the_first_candidate_leads_until_it_resigns() {
        assertThat(leader()).isEmpty();
        Hold ada = held(election.campaign(fixture.session(), bytes("ada")));
        Claim<Acquisition> bob = election.campaign(fixture.session(), bytes("bob"));
        assertThat(leader()).contains("ada");
        assertThat(bob.outcome()).isNotDone();
        assertThat(done(await(election.resign(ada)))).isTrue();
        assertThat(held(bob).fence()).isGreaterThan(ada.fence());
        assertThat(leader()).contains("bob");
    }

    @Test
    void only_the_leader_proclaims() {
        Hold ada = held(election.campaign(fixture.session(), bytes("ada")));
        assertThat(done(await(election.proclaim(ada, bytes("ada!"))))).isTrue();
        assertThat(leader()).contains("ada!");
        done(await(election.resign(ada)));
        assertThat(done(await(election.proclaim(ada, bytes("still ada"))))).isFalse();
        assertThat(leader()).isEmpty();
    }

    @Test
    void a_repeated_campaign_changes_the_value_and_keeps_the_position() {
        long session = fixture.session();
        Hold first = held(election.campaign(session, bytes("ada")));
        assertThat(held(election.campaign(session, bytes("ada again")))).isEqualTo(first);
        assertThat(leader()).contains("ada again");
    }

    @Test
    void a_candidate_that_campaigned_again_meanwhile_still_leads() {
        Hold ada = held(election.campaign(fixture.session(), bytes("ada")));
        long session = fixture.session();
        Claim<Acquisition> first = election.campaign(session, bytes("bob"));
        Await.until("it stands", () -> fixture.keys("chair/").size() == 2);
        Claim<Acquisition> second = election.campaign(session, bytes("bob again"));
        fixture.awaitAskedAgain("chair/");
        done(await(election.resign(ada)));
        assertThat(held(first)).isEqualTo(held(second));
        assertThat(leader()).contains("bob again");
    }

    @Test
    void a_leader_whose_session_ends_is_replaced() {
        long session = fixture.session();
        held(election.campaign(session, bytes("ada")));
        Claim<Acquisition> bob = election.campaign(fixture.session(), bytes("bob"));
        fixture.end(session);
        held(bob);
        assertThat(leader()).contains("bob");
    }

    @Test
    void observers_see_the_leader_and_its_value() {
        Hold ada = held(election.campaign(fixture.session(), bytes("ada")));
        Heard received = new Heard();
        try (Observation _ = election.observe(received)) {
            received.awaitLast("ada");
            done(await(election.proclaim(ada, bytes("ada!"))));
            received.awaitLast("ada!");
            Claim<Acquisition> bob = election.campaign(fixture.session(), bytes("bob"));
            done(await(election.resign(ada)));
            held(bob);
            received.awaitLast("bob");
            done(await(election.resign(held(bob))));
            received.awaitLast("-");
        }
        assertThat(received.leaders).containsExactly("ada", "ada!", "bob", "-");
    }

    @Test
    void a_closed_observer_receives_nothing_more() {
        Heard closed = new Heard();
        Heard open = new Heard();
        Observation observation = election.observe(closed);
        closed.awaitLast("-");
        observation.close();
        try (Observation _ = election.observe(open)) {
            held(election.campaign(fixture.session(), bytes("ada")));
            open.awaitLast("ada");
        }
        assertThat(closed.leaders).containsExactly("-");
    }

    @Test
    void an_uncontended_campaign_does_not_close_the_queue_of_observers() {
        Heard received = new Heard();
        try (Observation _ = election.observe(received)) {
            received.awaitLast("-");
            Hold ada = held(election.campaign(fixture.session(), bytes("ada")));
            received.awaitLast("ada");
            done(await(election.resign(ada)));
            received.awaitLast("-");
        }
    }

    /** The observed leaders, with - for none. */
    private static final class Heard implements LeaderObserver {
        private final List<String> leaders = new CopyOnWriteArrayList<>();

        @Override
        public void leads(Optional<KeyValue> leader, long revision) {
            leaders.add(leader.map(it -> it.value().toUtf8()).orElse("-"));
        }

        @Override
        public void refused(StoreError error) {
            leaders.add(error.toString());
        }

        void awaitLast(String text) {
            Await.until(
                    text + " leads",
                    () -> !leaders.isEmpty() && leaders.getLast().equals(text));
        }
    }
}
