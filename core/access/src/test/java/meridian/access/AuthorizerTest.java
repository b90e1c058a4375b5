package meridian.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import meridian.access.Permission.Action;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AuthorizerTest {
    private static final Caller ANNA = new Caller.Certified("anna");

    private static Authorizer with(Permission... permissions) {
        TreeMap<String, Access.User> users = new TreeMap<>();
        users.put("anna", new Access.User("anna", "", List.of("role"), 2));
        TreeMap<String, Access.Role> roles = new TreeMap<>();
        roles.put("role", new Access.Role("role", List.of(permissions)));
        return new Authorizer(new Access(true, 9, Bytes.utf8("key"), users, roles, new TreeMap<>()), ANNA);
    }

    private static Bytes name(String text) {
        return Bytes.utf8(text);
    }

    @Test
    void a_permission_is_for_one_kind_of_names() {
        Authorizer anna = with(Permission.below("topic", Action.READ, name("orders-")));
        assertThat(anna.use("topic", Action.READ, name("orders-2026"))).isEmpty();
        assertThat(anna.use("topic", Action.READ, name("order"))).contains(AccessProblem.PERMISSION_DENIED);
        assertThat(anna.use("bucket", Action.READ, name("orders-2026"))).isPresent();
        assertThat(anna.use(Permission.KEYS, Action.READ, name("orders-2026"))).isPresent();
    }

    @Test
    void admin_includes_read_and_write_but_not_vice_versa() {
        Authorizer admin = with(Permission.on("topic", Action.ADMIN, name("orders")));
        for (Action action : Action.values()) {
            assertThat(admin.use("topic", action, name("orders"))).isEmpty();
            assertThat(admin.use("topic", action, name("orders2"))).isPresent();
        }
        Authorizer writer = with(Permission.on("topic", Action.READ_WRITE, name("orders")));
        assertThat(writer.use("topic", Action.READ_WRITE, name("orders"))).isEmpty();
        assertThat(writer.use("topic", Action.ADMIN, name("orders"))).isPresent();
    }

    @Test
    void a_grant_of_the_empty_prefix_covers_the_range_of_that_prefix() {
        Authorizer anna = with(Permission.below(Permission.KEYS, Action.READ, Bytes.EMPTY));
        assertThat(anna.use(Permission.KEYS, Action.READ, KeyRange.prefix(Bytes.EMPTY)))
                .isEmpty();
        assertThat(anna.use(Permission.KEYS, Action.READ, new KeyRange(Bytes.EMPTY, name("m"))))
                .isEmpty();
        assertThat(with(Permission.below(Permission.KEYS, Action.READ, name("a")))
                        .use(Permission.KEYS, Action.READ, KeyRange.prefix(Bytes.EMPTY)))
                .isPresent();
    }

    @Test
    void an_open_end_covers_all_later_names() {
        Authorizer anna = with(new Permission(Action.READ, name("m"), Bytes.wrap(new byte[1])));
        assertThat(anna.use(Permission.KEYS, Action.READ, KeyRange.from(name("m"))))
                .isEmpty();
        assertThat(anna.use(Permission.KEYS, Action.READ, new KeyRange(name("n"), name("z"))))
                .isEmpty();
        assertThat(anna.use(Permission.KEYS, Action.READ, new KeyRange(name("l"), name("z"))))
                .isPresent();
        assertThat(anna.use(Permission.KEYS, Action.WRITE, new KeyRange(name("n"), name("z"))))
                .isPresent();
    }

    @ParameterizedTest
    @EnumSource(Action.class)
    void permissions_of_all_kinds_round_trip(Action action) {
        Access.Role role = new Access.Role(
                "role",
                List.of(
                        Permission.on(Permission.KEYS, action, name("a")),
                        Permission.on("topic", action, name("b")),
                        Permission.below("bucket", action, name("c"))));
        ByteWriter writer = new ByteWriter(64);
        AccessCodec.writeRole(writer, role);
        assertThat(AccessCodec.readRole("role", new ByteReader(writer.toArray())))
                .isEqualTo(role);
    }

    /** Data folders hold such rows from before there were other resources than keys. */
    @Test
    void key_permissions_keep_their_original_encoding() {
        ByteWriter writer = new ByteWriter(64);
        AccessCodec.writeRole(
                writer, new Access.Role("role", List.of(new Permission(Action.WRITE, name("k"), Bytes.EMPTY))));
        assertThat(writer.toArray()).containsExactly(1, 1, 1, 'k', 0);
    }

    @Test
    void a_copy_without_secrets_authorizes_alike() {
        Access full = Access.EMPTY
                .withUsers(users -> users.put("anna", new Access.User("anna", "secret-hash", List.of(Access.ROOT), 5)))
                .withTokens(tokens -> tokens.put(
                        "t", new Access.Token(new ApiToken("t", "anna", "", 0, 0), Bytes.utf8("secret-token"))))
                .switched(true, Bytes.utf8("secret-key"));
        Access copy = full.withoutSecrets();
        ByteWriter encoded = new ByteWriter(64);
        AccessCodec.writeAll(encoded, copy);

        assertThat(encoded.toArray()).asString(StandardCharsets.ISO_8859_1).doesNotContain("secret");
        assertThat(List.of(
                        new Caller.User("anna", 5),
                        new Caller.Token("anna", "t"),
                        new Caller.User("anna", 4),
                        Caller.ANONYMOUS))
                .map(caller -> new Authorizer(copy, caller).isUnlimited())
                .containsExactly(true, true, false, false);
    }
}
