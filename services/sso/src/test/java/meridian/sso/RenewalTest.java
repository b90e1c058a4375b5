package meridian.sso;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import meridian.raft.Role;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Sessions are renewed every ten seconds here. */
@Tag("node")
@Execution(ExecutionMode.CONCURRENT)
class RenewalTest {
    private static final String LIFETIME = "20s";

    @Test
    void a_renewal_ends_the_session_of_a_disabled_person_and_updates_the_roles_of_others() throws IOException {
        try (SsoCluster cluster = new SsoCluster(1, LIFETIME)) {
            cluster.addPerson("olga", "ops");
            String anna = cluster.createToken(cluster.logIn("anna"), null);
            String olga = cluster.logIn("olga");
            cluster.provider.people.remove("anna");
            cluster.addPerson("olga", "staff");

            Await.await(List.of("staff"), () -> cluster.rolesOf(olga));
            cluster.commands.until("audit --of anna@example.org --user root", "(?s).*invalid_grant.*");
            assertThat(cluster.rolesOf(anna)).isEmpty();

            cluster.commands.done("sso provider delete company --user root");
            assertThat(cluster.rolesOf(olga)).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void a_new_leader_goes_on_renewing() throws IOException {
        try (SsoCluster cluster = new SsoCluster(3, LIFETIME)) {
            String token = cluster.createToken(cluster.logIn("anna"), null);
            cluster.nodes.kill(cluster.nodes.runningNodes().stream()
                    .filter(node -> cluster.nodes.node(node).store().group().role() == Role.LEADER)
                    .findFirst()
                    .orElseThrow());
            Await.until("three renewals", Duration.ofMinutes(1), () -> cluster.provider.renewals.get() >= 3);
            assertThat(cluster.rolesOf(token)).containsExactly("staff");
        }
    }

    @Test
    @Tag("long")
    void without_the_provider_sessions_expire_and_local_users_keep_working() throws IOException {
        try (SsoCluster cluster = new SsoCluster(1, LIFETIME)) {
            String token = cluster.logIn("anna");
            cluster.provider.down = true;
            cluster.commands.until("doctor --user root", "(?s).*Logins through company may fail.*");
            Await.await(List.of(), () -> cluster.rolesOf(token));
            cluster.commands.done("kv put color red --user root");
            cluster.commands.done("sso provider set company --session-lifetime 1h --user root");
        }
    }
}
