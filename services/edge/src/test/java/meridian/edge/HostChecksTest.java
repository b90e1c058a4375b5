package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostChecksTest {
    private static final InetAddress NODE = InetAddress.ofLiteral("10.0.0.1");
    private static final InetAddress OTHER = InetAddress.ofLiteral("192.0.2.7");
    private static final List<String> HOSTS = List.of("notes.example.org");

    private List<InetAddress> record = List.of();
    private final HostChecks checks = new HostChecks(_ -> record, () -> Set.of(NODE));

    private Set<String> retriedWith(InetAddress... addresses) {
        record = List.of(addresses);
        return checks.check(HOSTS);
    }

    @Test
    void an_order_is_repeated_once_when_the_record_appears_and_once_when_it_leads_here() {
        assertThat(retriedWith()).isEmpty();
        assertThat(retriedWith(OTHER)).isEqualTo(Set.copyOf(HOSTS));
        assertThat(retriedWith(OTHER)).isEmpty();
        assertThat(retriedWith(OTHER, NODE)).isEqualTo(Set.copyOf(HOSTS));
        assertThat(retriedWith(NODE)).isEmpty();
    }

    @Test
    void a_restart_or_a_rotating_record_of_a_load_balancer_does_not_end_the_backoff() {
        assertThat(retriedWith(OTHER)).isEmpty();
        assertThat(retriedWith(InetAddress.ofLiteral("192.0.2.8"))).isEmpty();
    }
}
