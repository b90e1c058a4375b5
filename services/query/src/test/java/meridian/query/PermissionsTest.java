package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PermissionsTest {
    @AutoClose
    private final Analysis node = new Analysis("");

    private final ClusterCommands commands = node.commands;

    @BeforeAll
    void define() {
        node.upload("private/cards.csv", "id,card\n1,x4111-9999\n");
        node.done("query view set cards --mask card=last4", "from 's3://lake/private/'");
        node.done("model train risk --type anomaly --query", "from range(20)");
        node.done("query saved set raw", "from 's3://lake/private/'");
        commands.done("query dashboard set board raw");
    }

    @AfterEach
    void disable() {
        commands.disableAccessControl();
    }

    @Test
    void a_user_without_permissions_can_do_nothing_and_sees_no_names() {
        commands.enableAccessControl();
        assertThat(node.call(QueryApi.SOURCES, new QueryApi.Prefix(""), "").has("error"))
                .isTrue();
        Stream.of("query", "query profile", "query view set a", "query saved set a", "model train a --query")
                .forEach(command -> assertThat(
                                node.fails(command.replaceFirst("( --query)?$", " --user anna$1"), "select 1"))
                        .contains("Permission denied"));
        Stream.of(
                        "query view delete cards",
                        "query saved delete raw",
                        "query dashboard delete board",
                        "query dashboard set a raw",
                        "model show risk",
                        "model delete risk --yes")
                .forEach(command ->
                        assertThat(commands.fails(command + " --user anna")).contains("Permission denied"));
        Stream.of(
                        "query sources",
                        "query sources s3://lake/",
                        "query view list",
                        "query saved list",
                        "query dashboard list",
                        "model list")
                .forEach(command ->
                        assertThat(commands.done(command + " --user anna")).doesNotContainPattern("[a-z]"));
    }

    @Test
    void users_share_neither_workers_nor_their_folders() {
        commands.enableAccessControl("read lake/pub --prefix --on files");
        node.done("query --user root", "select 1");
        node.done("query --user anna", "select 1");

        assertThat(node.workers().stream()
                        .map(worker -> worker.info()
                                .commandLine()
                                .orElseThrow()
                                .replaceFirst(".*?/query/(\\w+)/worker-.*", "$1"))
                        .distinct())
                .hasSizeGreaterThanOrEqualTo(2)
                .allMatch(user -> user.matches("\\w+"));
    }

    @Test
    void each_source_needs_its_permission() {
        commands.enableAccessControl("read lake/pub --prefix --on files", "read meridian --prefix --on files");
        Map.of(
                        "from 's3://lake/p*/*.csv'",
                        "files",
                        "from read_csv('s3://lake/private/cards.csv')",
                        "files",
                        "from 's3://meridian-system/models/'",
                        "system-files",
                        "from 'topic://a'",
                        "topic",
                        "from 'keys://default/a'",
                        "keys",
                        "from 'jdbc://a/b'",
                        "connection",
                        "from card",
                        "view",
                        "select score('risk', 1)",
                        "model")
                .forEach((sql, kind) -> assertThat(node.fails("query --user anna", sql))
                        .contains("Permission denied", "--on " + kind)
                        .doesNotContain("Did you mean"));
    }

    @Test
    void a_grant_of_all_keys_allows_a_query_of_a_whole_space() {
        commands.done("kv put color blue");
        commands.enableAccessControl();
        commands.pipe("secret\n", "role", "grant", "clerk", "read", "", "--prefix", "--user", "root");
        assertThat(node.done("query --user anna", "from 'keys://default/'")).contains("blue");
    }

    @Test
    void a_view_is_granted_without_its_sources() {
        commands.enableAccessControl("read cards --on view", "admin mine --on view");
        node.done("query view set mine --user anna", "from cards");
        assertThat(node.done("query --user anna", "from mine")).contains("***9999");
        assertThat(commands.done("query view list --user anna"))
                .contains("card (last4)")
                .doesNotContain("private");
        assertThat(node.fails("query view set mine --user anna", "from cards, 's3://lake/private/'"))
                .contains("Permission denied");
    }

    @Test
    void a_view_has_only_the_current_permissions_of_its_owner() {
        commands.enableAccessControl("read lake/ --prefix --on files", "admin lent --on view");
        node.done("query view set lent --user anna", "from 's3://lake/private/'");
        commands.done("user revoke anna clerk --user root");
        commands.done("query view set lent --mask card=hash --user root");
        assertThat(node.fails("query --user root", "from 's3://lake/private/', lent"))
                .contains("View \"lent\" failed: Permission denied");
    }

    @Test
    void hashes_differ_between_owners() {
        commands.enableAccessControl("admin anna --on view");
        Stream.of("anna", "root")
                .forEach(user ->
                        node.done("query view set " + user + " --mask a=hash --user " + user, "select 'guess' a"));
        assertThat(node.done("query --user root", "from anna union from root")).hasLineCount(3);
    }

    @Test
    void a_model_is_granted_without_its_training_data() {
        commands.enableAccessControl("admin risk --on model");
        assertThat(node.done("query --user anna", "select predict('risk', 500)"))
                .contains("anomaly");
        assertThat(node.fails("query --user anna", "from 'model://risk'")).contains("only the user who has trained");
    }

    @Test
    void a_running_query_belongs_to_its_user_and_ends_with_a_revocation() {
        commands.enableAccessControl("read cards --on view");
        String anna = commands.done("token create --user anna").strip();
        String root = commands.done("token create --user root").strip();
        String id = node.startEndless("cards", anna);
        assertThat(node.awaitError(id, root)).contains("does not know the query");
        commands.done("user revoke anna clerk --user root");
        assertThat(node.awaitError(id, anna)).contains("revoked");
    }
}
