package meridian.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.Failure;
import meridian.node.pki.Authority;
import meridian.server.Json;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InvitationTest {
    private static final Address ANY_PORT = new Address("127.0.0.1", 0);
    private static final PublicKey KEY = Authority.newKeys().getPublic();

    private final Semaphore admissions = new Semaphore(0);
    private final CompletableFuture<JsonNode> issued = new CompletableFuture<>();

    @AutoClose
    private final Invitation invitation = new Invitation(ANY_PORT, "settings", _ -> {
        admissions.release();
        return issued.join();
    });

    private final InvitationToken token =
            InvitationToken.parse(invitation.token().encode());
    private final JoinClient client = new JoinClient(token);

    private static <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.startVirtualThread(task);
        return task;
    }

    private FutureTask<InetAddress> serve() {
        return start(() -> invitation.serve(Duration.ofMinutes(5)));
    }

    @Test
    void a_token_is_refused_during_and_after_its_first_use() throws Exception {
        var served = serve();
        var first = start(() -> client.redeem(KEY));
        admissions.acquire();
        assertThatThrownBy(() -> client.redeem(KEY)).hasMessage("The token is used or expired.");

        issued.complete(Json.object().put("n4.crt", "pem"));
        assertThat(first.get()).isEqualTo(Map.of("n4.crt", "pem"));
        assertThat(served.get().getHostAddress()).isEqualTo("127.0.0.1");
        assertThatThrownBy(() -> client.redeem(KEY)).hasMessage("The token is used or expired.");
        assertThat(admissions.availablePermits()).isZero();
    }

    @Test
    void a_wrong_secret_gets_nothing_and_leaves_the_token_valid() {
        var _ = serve();
        JoinClient wrong = new JoinClient(
                new InvitationToken(token.address(), token.pin(), Bytes.wrap(new byte[InvitationToken.SECRET_BYTES])));
        assertThatThrownBy(wrong::configuration).hasMessage("The token is wrong.");
        assertThatThrownBy(() -> wrong.redeem(KEY)).hasMessage("The token is wrong.");
        assertThat(client.configuration()).isEqualTo("settings");
    }

    @Test
    void a_server_with_another_key_does_not_get_the_request() {
        var _ = serve();
        Bytes other =
                InvitationToken.pinOf(Authority.create("meridian invitation").certificate());
        JoinClient misdirected = new JoinClient(new InvitationToken(token.address(), other, token.secret()));
        assertThatThrownBy(() -> misdirected.redeem(KEY)).hasMessageContaining("did not create the token");
        assertThat(client.configuration()).isEqualTo("settings");
    }

    @Test
    void an_expired_token_gets_nothing() {
        assertThatThrownBy(() -> invitation.serve(Duration.ZERO))
                .hasMessage("No node joined: the token expired. Run this command again.");
        assertThatThrownBy(client::configuration).hasMessage("The token is used or expired.");
        assertThatThrownBy(() -> client.redeem(KEY)).hasMessage("The token is used or expired.");
    }

    @Test
    void both_sides_report_a_failed_admission() {
        var served = serve();
        issued.completeExceptionally(new Failure("no leader"));
        assertThatThrownBy(() -> client.redeem(KEY)).hasMessageContaining("no leader");
        assertThatThrownBy(served::get).hasMessageContaining("no leader");
    }

    @Test
    void connections_beyond_the_limit_are_closed() throws IOException {
        whileIdleConnectionsAreOpen(
                index -> "127.0.1." + (index + 1),
                () -> assertThatThrownBy(client::configuration).hasMessageContaining("Cannot join through"));
    }

    @Test
    void one_address_cannot_take_all_connections() throws IOException {
        whileIdleConnectionsAreOpen(
                _ -> "127.0.1.1", () -> assertThat(client.configuration()).isEqualTo("settings"));
    }

    private void whileIdleConnectionsAreOpen(IntFunction<String> source, Runnable check) throws IOException {
        var _ = serve();
        List<Socket> idle = new ArrayList<>();
        try {
            while (idle.size() < Invitation.CONNECTIONS_MAX) {
                idle.add(new Socket(
                        InetAddress.getLoopbackAddress(),
                        token.address().port(),
                        InetAddress.ofLiteral(source.apply(idle.size())),
                        0));
            }
            check.run();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void a_truncated_token_is_refused() {
        assertThatThrownBy(() -> InvitationToken.parse(token.encode().replaceFirst(".$", "")))
                .hasMessageContaining("not a join token");
    }
}
