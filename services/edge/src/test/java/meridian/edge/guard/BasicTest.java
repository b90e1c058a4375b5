package meridian.edge.guard;

import static meridian.edge.guard.Visitor.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BasicTest {
    /** From passlib's documentation: of "password". */
    private static final String HASH =
            "$pbkdf2-sha256$6400$.6UI/S.nXIk8jcbdHx3Fhg$98jZicV16ODfEsEZeYPGHU3kbrUrvUEXOPimVSQDD44";

    private final GuardFixture world = new GuardFixture();
    private final List<Guard> guards = new ArrayList<>();

    @BeforeEach
    void write_users() {
        world.write("users", "# those who may\n\njürgen:" + HASH + "\neve:" + HASH + "\n");
    }

    @AfterEach
    void close() {
        guards.forEach(Guard::close);
    }

    private Guard guard(String more) {
        Guard guard = world.guard("{realm: Shop, basic: {users: users" + more + "}}");
        guards.add(guard);
        return guard;
    }

    private static String basic(String credentials) {
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    private static Request as(String credentials) {
        return CLIENT.get("authorization", basic(credentials));
    }

    @Test
    void a_correct_password_is_accepted() throws Exception {
        Guard guard = guard("");
        assertThat(GuardFixture.status(guard, as("jürgen:password"))).isZero();
        assertThat(GuardFixture.status(guard, as("jürgen:Password"))).isEqualTo(401);
        assertThat(GuardFixture.status(guard, as("jürgen:"))).isEqualTo(401);
        assertThat(GuardFixture.status(guard, as("nobody:password"))).isEqualTo(401);
        assertThat(GuardFixture.status(guard, as("password"))).isEqualTo(401);
        assertThat(GuardFixture.status(guard, CLIENT.get("authorization", "Basic %%%")))
                .isEqualTo(401);
    }

    @Test
    void a_request_without_credentials_is_challenged() throws Exception {
        Reply reply = GuardFixture.respond(guard(""), CLIENT.get()).orElseThrow();
        assertThat(reply.status().code()).isEqualTo(401);
        assertThat(reply.headers().get("www-authenticate")).isEqualTo("Basic realm=\"Shop\", charset=\"UTF-8\"");
    }

    @Test
    void a_verified_password_is_cached_for_a_while() throws Exception {
        Guard guard = guard(", remember: 1m");
        assertThat(guard.request(as("eve:password"))).isNotNull();
        GuardFixture.respond(guard, as("eve:password"));
        assertThat(guard.request(as("eve:password"))).isNull();
        Request later = CLIENT.at(Duration.ofMinutes(1).toNanos()).get("authorization", basic("eve:password"));
        assertThat(guard.request(later)).isNotNull();
    }

    @Test
    void a_removed_user_is_refused_at_once() throws Exception {
        Guard guard = guard(", refresh: 10ms");
        assertThat(GuardFixture.status(guard, as("eve:password"))).isZero();
        world.write("users", "jürgen:" + HASH);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (GuardFixture.status(guard, as("eve:password")) == 0) {
            assertThat(System.nanoTime()).as("the file is read again").isLessThan(deadline);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertThat(GuardFixture.status(guard, as("jürgen:password"))).isZero();
    }

    @Test
    void password_guessing_is_rate_limited() throws Exception {
        Guard guard = guard(", tries: 2/h");
        assertThat(GuardFixture.status(guard, as("eve:1"))).isEqualTo(401);
        assertThat(GuardFixture.status(guard, as("eve:2"))).isEqualTo(401);
        Reply reply = GuardFixture.respond(guard, as("eve:password")).orElseThrow();
        assertThat(reply.status().code()).isEqualTo(429);
        assertThat(reply.headers().get("retry-after")).isEqualTo("1800");
        Request elsewhere = CLIENT.from("192.0.2.2").get("authorization", basic("eve:password"));
        assertThat(GuardFixture.status(guard, elsewhere)).isZero();
        assertThat(GuardFixture.status(guard, as("eve:password"))).isZero();
    }

    @Test
    void concurrent_correct_passwords_do_not_count_as_guesses() throws Exception {
        Guard guard = guard(", tries: 1/h");
        List<CompletionStage<Optional<Reply>>> requested = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            CompletionStage<Optional<Reply>> response = guard.request(as("eve:password"));
            if (response != null) {
                requested.add(response);
            }
        }
        for (CompletionStage<Optional<Reply>> response : requested) {
            assertThat(response.toCompletableFuture().get(30, TimeUnit.SECONDS)).isEmpty();
        }
        assertThat(GuardFixture.status(guard, as("jürgen:password"))).isZero();
    }

    @Test
    void logins_beyond_the_queue_limit_are_refused() throws Exception {
        Guard guard = guard(", waiting-max: 1, tries: 1000/s");
        List<CompletionStage<Optional<Reply>>> requested = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            CompletionStage<Optional<Reply>> response = guard.request(as("eve:" + i));
            assertThat(response).isNotNull();
            requested.add(response);
        }
        List<Integer> statuses = new ArrayList<>();
        for (CompletionStage<Optional<Reply>> response : requested) {
            statuses.add(response.toCompletableFuture()
                    .get(30, TimeUnit.SECONDS)
                    .orElseThrow()
                    .status()
                    .code());
        }
        assertThat(statuses).contains(401, 503).containsOnly(401, 503);
    }

    @Test
    void the_origin_gets_the_name_but_not_the_password() throws Exception {
        Guard guard = guard(", user-header: x-user");
        Request request = CLIENT.get("authorization", basic("jürgen:password"), "X-User", "root", "x_user", "root");
        assertThat(GuardFixture.status(guard, request)).isZero();
        HttpHeaders toOrigin = request.headers().copy();
        guard.introduce(request, toOrigin);
        assertThat(toOrigin.entries()).singleElement().asString().isEqualTo("x-user=j%C3%BCrgen");
    }

    @Test
    void errors_in_the_file_are_reported_without_its_hashes() {
        world.write("users", "eve:" + HASH + "\nadam:{SHA}c2VjcmV0");
        assertThatThrownBy(() -> guard(""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 2 of the users (adam): the hash is not of the form $pbkdf2-sha256$")
                .hasMessageNotContaining("c2VjcmV0");
        world.write("users", "eve:" + HASH + "\neve:" + HASH);
        assertThatThrownBy(() -> guard("")).hasMessageContaining("is a duplicate");
        world.disk.delete(Path.of("/edge/users"));
        assertThatThrownBy(() -> guard("")).hasMessageContaining("cannot be read");
    }

    @Test
    void a_generated_hash_matches_only_its_password() {
        PasswordHash hash = PasswordHash.parse(PasswordHash.of("secret", world.ports.randomness()));
        assertThat(hash.matches("secret")).isTrue();
        assertThat(hash.matches("Secret")).isFalse();
    }
}
