package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.time.ScriptedServer;
import org.junit.jupiter.api.Test;

class NtpQueryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NtpQuery query = new NtpQuery(Machine.clock(), Machine.ticker(), Machine.randomness(), TIMEOUT);

    @Test
    void one_server_gives_the_machines_offset() throws Exception {
        try (ScriptedServer server = ScriptedServer.telling(3_600)) {
            NtpQuery.Report report = query.request(List.of(server.address()), 2);
            NtpQuery.Result result = report.results().getFirst();
            assertThat(result.responses()).isEqualTo(2);
            assertThat(result.reference()).isEqualTo("MERI");
            assertThat(result.stratum()).isEqualTo(1);
            assertThat(result.failure()).isEmpty();
            assertNear(result.offset().orElseThrow(), Duration.ofHours(1));
            assertThat(report.verdict().orElseThrow().offset())
                    .isEqualTo(result.offset().orElseThrow());
        }
    }

    @Test
    void a_majority_outvotes_a_falseticker() throws Exception {
        try (ScriptedServer one = ScriptedServer.telling(0);
                ScriptedServer other = ScriptedServer.telling(0);
                ScriptedServer liar = ScriptedServer.telling(60)) {
            NtpQuery.Report report = query.request(List.of(liar.address(), one.address(), other.address()), 1);
            NtpQuery.Verdict verdict = report.verdict().orElseThrow();
            assertThat(verdict.agreeing()).isEqualTo(2);
            assertThat(verdict.requested()).isEqualTo(3);
            assertNear(verdict.offset(), Duration.ZERO);
        }
    }

    @Test
    void an_unreachable_server_is_queried_once() throws Exception {
        Address unreachable = ScriptedServer.unusedAddress();
        NtpQuery.Report report = query.request(List.of(unreachable), 3);
        assertThat(report.results().getFirst().responses()).isZero();
        assertThat(report.results().getFirst().failure()).isNotEmpty();
        assertThat(report.results().getFirst().offset()).isEmpty();
        assertThat(report.verdict()).isEmpty();
    }

    /** No exchange takes ten seconds, but the servers are off by an hour and by a minute. */
    private static void assertNear(Duration offset, Duration expected) {
        assertThat(offset.minus(expected).abs()).isLessThan(Duration.ofSeconds(10));
    }
}
