package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.edge.balance.Endpoint;
import meridian.server.PrivateNetwork;
import org.junit.jupiter.api.Test;

class ServiceTest {
    private static final String TWO = "{endpoints: ['127.0.0.1:1', '127.0.0.1:2'], balance: {by: round-robin}";

    private final Services services = new Services();

    @Test
    void requests_go_to_all_endpoints() {
        assertThat(Services.ports(services.service(TWO + "}"))).containsExactly(1, 2);
    }

    @Test
    void an_endpoint_that_was_tried_is_avoided_while_there_are_others() {
        Service service = services.service(TWO + "}");
        Endpoint first = Services.endpoint(service, 1);
        Endpoint second = Services.endpoint(service, 2);
        for (int i = 0; i < 10; i++) {
            assertThat(Services.attempt(service, first).endpoint()).isSameAs(second);
            assertThat(Services.attempt(service, first, second).endpoint()).isIn(first, second);
        }
    }

    @Test
    void a_service_without_endpoints_reports_it() {
        assertThat(Services.refusal(services.service("{}"))).contains("503 The service api has no endpoints now");
    }

    @Test
    void a_limit_that_is_reached_is_named_until_a_request_ends() {
        Service whole = services.service(TWO + ", breaker: {requests-max: 1}}");
        Attempt attempt = Services.attempt(whole);
        assertThat(Services.refusal(whole)).contains("503", "breaker.requests-max allows (1)");
        attempt.ended(AttemptOutcome.COMPLETE);
        Services.attempt(whole);

        Service each = services.service(TWO + ", breaker: {endpoint-requests-max: 1}}");
        assertThat(List.of(
                        Services.attempt(each).endpoint(),
                        Services.attempt(each).endpoint()))
                .doesNotHaveDuplicates();
        assertThat(Services.refusal(each)).contains("503", "breaker.endpoint-requests-max allows (1)");
        assertThat(each.status().active()).isEqualTo(2);
    }

    @Test
    void the_connection_limit_bounds_requests_only_without_multiplexing() {
        String limit = ", breaker: {connections-max: 1}";
        Service http1 = services.service("{endpoints: '127.0.0.1:1'" + limit + "}");
        Services.attempt(http1);
        assertThat(Services.refusal(http1)).contains("breaker.connections-max allows (1)");
        Service http2 = services.service("{endpoints: '127.0.0.1:1', protocol: http2" + limit + "}");
        Services.attempt(http2);
        Services.attempt(http2);
    }

    @Test
    void low_priority_requests_are_refused_first() {
        Service service = services.service(
                TWO + ", breaker: {requests-max: 10}, priority: {header: importance, low: 50, normal: 80}}");
        for (int i = 0; i < 5; i++) {
            Services.attempt(service);
        }
        assertThat(Services.refusal(service, "importance", "low")).contains("requests-max");
        for (int i = 5; i < 8; i++) {
            Services.attempt(service);
        }
        assertThat(Services.refusal(service)).contains("requests-max");
        assertThat(service.choose(Services.request("importance", "high"), List.of()))
                .isInstanceOf(Attempt.class);
    }

    @Test
    void retries_are_a_share_of_the_active_requests_with_a_small_minimum() {
        Service service = services.service(TWO + ", retries: {budget: 20, budget-min: 1}}");
        List<Attempt> attempts = new ArrayList<>();
        attempts.add(Services.attempt(service));
        Endpoint tried = attempts.getFirst().endpoint();
        assertThat(service.mayRetry()).isTrue();
        Attempt retry = Services.attempt(service, tried);
        assertThat(service.mayRetry()).isFalse();
        for (int i = 0; i < 8; i++) {
            attempts.add(Services.attempt(service));
        }
        assertThat(service.mayRetry()).isTrue();
        Services.attempt(service, tried);
        assertThat(service.mayRetry()).isFalse();
        retry.ended(AttemptOutcome.COMPLETE);
        assertThat(service.status().retries()).isEqualTo(1);
    }

    @Test
    void with_the_whole_budget_all_requests_may_be_retries() {
        Service service = services.service(TWO + ", retries: {budget: 100, budget-min: 1}}");
        for (int i = 0; i < 5; i++) {
            Attempt first = Services.attempt(service);
            first.ended(AttemptOutcome.BROKEN);
            assertThat(service.mayRetry()).isTrue();
            Services.attempt(service, first.endpoint());
        }
        assertThat(service.status().retries()).isEqualTo(5);
    }

    @Test
    void a_client_disconnect_does_not_count_against_the_endpoint() {
        Service service = services.service("{endpoints: '127.0.0.1:1'}");
        Services.attempt(service).ended(AttemptOutcome.CLIENT_LEFT);
        Services.attempt(service).ended(AttemptOutcome.BROKEN);
        Attempt responded = Services.attempt(service);
        responded.responded(200);
        responded.ended(AttemptOutcome.CLIENT_LEFT);
        ServiceStatus.EndpointStatus status = service.status().endpoints().getFirst();
        assertThat(status.ended()).isEqualTo(2);
        assertThat(status.failed()).isEqualTo(1);
        assertThat(status.inFlight()).isZero();
    }

    @Test
    void an_attempt_ends_once() {
        Attempt attempt = Services.attempt(services.service(TWO + "}"));
        attempt.ended(AttemptOutcome.COMPLETE);
        assertThatThrownBy(() -> attempt.ended(AttemptOutcome.BROKEN)).hasMessageContaining("ended twice");
    }

    @Test
    void remaining_endpoints_keep_their_state() {
        Service service = services.service(TWO + "}");
        Endpoint stays = Services.endpoint(service, 2);
        Attempt underWay = Services.attempt(service, Services.endpoint(service, 1));
        services.query(service, 2, 3, Duration.ofMillis(5), 200);
        service.update(Services.config("{endpoints: ['127.0.0.1:2 weight 7', '127.0.0.1:3']}"));
        assertThat(Services.endpoint(service, 2)).isSameAs(stays);
        assertThat(stays.place().weight()).isEqualTo(7);
        assertThat(service.status().endpoints())
                .extracting(status -> status.place().address().port(), ServiceStatus.EndpointStatus::ended)
                .containsExactly(tuple(2, 3L), tuple(3, 0L));
        underWay.ended(AttemptOutcome.COMPLETE);
        assertThat(service.status().active()).isZero();
    }

    @Test
    void a_drained_endpoint_gets_no_new_requests_until_it_is_readmitted() {
        Service service = services.service(TWO + "}");
        Endpoint drained = Services.endpoint(service, 1);
        Attempt underWay = Services.attempt(service, Services.endpoint(service, 2));
        service.drain(drained);
        assertThat(Services.ports(service)).containsExactly(2);
        assertThat(drained.inFlight()).isEqualTo(1);
        underWay.ended(AttemptOutcome.COMPLETE);
        service.drain(Services.endpoint(service, 2));
        assertThat(Services.refusal(service)).contains("no endpoints");
        service.readmit(drained);
        assertThat(Services.ports(service)).containsExactly(1);
    }

    @Test
    void a_manual_ejection_expires() {
        Service service = services.service(TWO + "}");
        service.eject(Services.endpoint(service, 1), Duration.ofMinutes(1));
        assertThat(Services.ports(service)).containsExactly(2);
        assertThat(service.status().endpoints().getFirst().ejectedFor()).isEqualTo(Optional.of(Duration.ofMinutes(1)));
        services.ticker.advance(Duration.ofMinutes(1));
        service.maintain();
        assertThat(Services.ports(service)).containsExactly(1, 2);
    }

    @Test
    void a_manual_weight_holds_until_the_configured_one_changes() {
        Service service = services.service(TWO + "}");
        Endpoint endpoint = Services.endpoint(service, 1);
        service.weigh(endpoint, 0);
        assertThat(Services.ports(service)).containsExactly(2);
        service.update(Services.config(TWO + ", timeouts: {connect: 1s}}"));
        assertThat(Services.ports(service)).containsExactly(2);
        service.update(Services.config("{endpoints: ['127.0.0.1:1 weight 5', '127.0.0.1:2']}"));
        assertThat(endpoint.place().weight()).isEqualTo(5);
    }

    @Test
    void a_missing_discovery_source_is_reported() {
        Service service = services.service("{discover: {by: store, name: api}}");
        assertThatThrownBy(() -> service.start(Map.of(), PrivateNetwork.NONE))
                .hasMessageContaining("service api looks for its endpoints in store")
                .hasMessageContaining("run it inside a node");
    }

    @Test
    void endpoints_follow_discovery() {
        Service service = services.service("{endpoints: '127.0.0.1:1', discover: {by: store, name: api}}");
        Places places = new Places();
        service.start(Map.of(Discovery.By.STORE, places), PrivateNetwork.NONE);
        places.report("127.0.0.1:2 region eu", "127.0.0.1:3");
        assertThat(Services.ports(service)).containsExactly(1, 2, 3);
        Endpoint stays = Services.endpoint(service, 3);
        places.report("127.0.0.1:3");
        assertThat(Services.ports(service)).containsExactly(1, 3);
        assertThat(Services.endpoint(service, 3)).isSameAs(stays);
        service.update(Services.config(TWO + "}"));
        assertThat(places.isWatched()).isFalse();
        places.report("127.0.0.1:4");
        assertThat(Services.ports(service)).containsExactly(1, 2);
        service.close();
    }

    @Test
    void endpoints_stay_until_discovery_provides_their_replacements() {
        Service service = services.service("{endpoints: '127.0.0.1:1'}");
        Places places = new Places();
        service.start(Map.of(Discovery.By.STORE, places), PrivateNetwork.NONE);
        service.update(Services.config("{discover: {by: store, name: old}}"));
        assertThat(Services.ports(service)).containsExactly(1);
        places.report("127.0.0.1:2");
        assertThat(Services.ports(service)).containsExactly(2);
        service.update(Services.config("{discover: {by: store, name: new}}"));
        assertThat(Services.ports(service)).containsExactly(2);
        places.report("127.0.0.1:3");
        assertThat(Services.ports(service)).containsExactly(3);
        service.close();
    }

    @Test
    void a_started_service_detects_healthy_and_unresponsive_endpoints() {
        try (Origin good = Origin.http1(_ -> new Origin.Said(HttpResponseStatus.OK, ""));
                Origin other = Origin.http1(_ -> new Origin.Said(HttpResponseStatus.OK, ""));
                Origin ill = Origin.http1(_ -> new Origin.Said(HttpResponseStatus.INTERNAL_SERVER_ERROR, ""));
                Service service = new Service(
                        "api",
                        Services.config("{endpoints: ['%s', '%s', '%s'], balance: {by: round-robin}, health: {}}"
                                .formatted(good.address(), other.address(), ill.address())),
                        Machine.ticker(),
                        Machine.randomness())) {
            service.start(Map.of(), PrivateNetwork.NONE);
            awaitPorts(service, good, other);
            Endpoint silent = service.find(other.address()).orElseThrow();
            Endpoint[] others = {
                service.find(good.address()).orElseThrow(),
                service.find(ill.address()).orElseThrow()
            };
            for (int i = 0; i < service.config().detector().unansweredMax(); i++) {
                Attempt attempt = Services.attempt(service, others);
                assertThat(attempt.endpoint()).isSameAs(silent);
                attempt.ended(AttemptOutcome.BROKEN);
            }
            awaitPorts(service, good);
        }
    }

    private static void awaitPorts(Service service, Origin... origins) {
        Set<Integer> expected =
                Stream.of(origins).map(origin -> origin.address().port()).collect(Collectors.toSet());
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!Services.ports(service).equals(expected)) {
            assertThat(System.nanoTime()).as("only %s get requests", expected).isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
