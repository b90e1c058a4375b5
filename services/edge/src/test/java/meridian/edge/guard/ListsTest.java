package meridian.edge.guard;

import static meridian.edge.guard.Visitor.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ListsTest {
    private final GuardFixture world = new GuardFixture();

    @Test
    void deny_overrides_allow() throws Exception {
        Guard guard = world.guard("{allow: [10.0.0.0/8, 'fd00::/8'], deny: 10.6.0.0/16}");
        assertThat(GuardFixture.status(guard, CLIENT.from("10.1.2.3").get())).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.from("fd00::1").get())).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.from("10.6.2.3").get())).isEqualTo(403);
        assertThat(GuardFixture.status(guard, CLIENT.get())).isEqualTo(403);
    }

    @Test
    void without_an_allow_list_only_denied_clients_are_refused() throws Exception {
        Guard guard = world.guard("deny: 192.0.2.0/24");
        assertThat(GuardFixture.status(guard, CLIENT.from("198.51.100.1").get()))
                .isZero();
        assertThat(GuardFixture.respond(guard, CLIENT.get())
                        .orElseThrow()
                        .body()
                        .toUtf8())
                .isEqualTo("Requests from your address are not accepted here.\n");
    }

    @Test
    void headers_are_allowed_or_denied_by_value() throws Exception {
        Guard guard = world.guard("""
                allow-headers:
                  - {name: x-key, exact: open sesame}
                  - {name: x-shop, prefix: "eu-"}
                deny-headers:
                  - {name: user-agent, regex: ".*[Bb]ot.*"}
                  - {name: x-debug}
                """);
        assertThat(GuardFixture.status(guard, CLIENT.get("X-Key", "open sesame")))
                .isZero();
        assertThat(GuardFixture.status(guard, CLIENT.get("X-Key", "open"))).isEqualTo(403);
        assertThat(GuardFixture.status(guard, CLIENT.get("X-Key", "shut", "x-key", "open sesame")))
                .isZero();
        assertThat(GuardFixture.status(guard, CLIENT.get("x-shop", "eu-1"))).isZero();
        assertThat(GuardFixture.status(guard, CLIENT.get())).isEqualTo(403);
        assertThat(GuardFixture.status(guard, CLIENT.get("x-shop", "eu-1", "user-agent", "a Bot!")))
                .isEqualTo(403);
        assertThat(GuardFixture.status(guard, CLIENT.get("x-shop", "eu-1", "x-debug", "")))
                .isEqualTo(403);
    }

    @Test
    void a_request_must_match_each_allow_list() throws Exception {
        Guard guard = world.guard("{allow: 10.0.0.0/8, allow-headers: {name: x-key}}");
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.1").get("x-key", "1")))
                .isZero();
        assertThat(GuardFixture.status(guard, CLIENT.get("x-key", "1"))).isEqualTo(403);
        assertThat(GuardFixture.status(guard, CLIENT.from("10.0.0.1").get())).isEqualTo(403);
    }
}
