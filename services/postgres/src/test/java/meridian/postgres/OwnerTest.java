package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The user of an application owns its database's objects, and the admin anna acts as it. */
@Tag("process")
@Timeout(180)
class OwnerTest {
    private static final String APPLICATION = "app-wiki";

    @AutoClose
    private final Databases shop = new Databases(TestCluster.ofSize(1), "");

    private String as(String user, String sql) {
        return Databases.query(shop.port(0), "shop", user, sql);
    }

    private void addUsers() {
        shop.commands.enableAccessControl();
        shop.commands.pipe("secret\nsecret\n", "user", "add", APPLICATION, "--user", "root");
        shop.commands.done("role add wiki --user root");
        shop.commands.done("user grant " + APPLICATION + " wiki --user root");
        shop.commands.done("role grant wiki admin shop --on database --user root");
        shop.commands.done("role grant clerk admin shop --on database --user root");
        await(APPLICATION, () -> as("anna", "SELECT current_user"));
    }

    @Test
    void the_user_of_an_application_is_an_ordinary_role() {
        shop.query(0, "CREATE SCHEMA open AUTHORIZATION meridian");
        addUsers();

        as(APPLICATION, "CREATE SCHEMA AUTHORIZATION \"app-wiki\"; CREATE TABLE pages ()");
        as(APPLICATION, "ALTER TABLE t OWNER TO \"app-wiki\"; DROP SCHEMA open");
        as(APPLICATION, "CREATE DATABASE copy OWNER \"app-wiki\"");
        as(APPLICATION, "ALTER ROLE CURRENT_USER SET work_mem = '7MB'");
        as("anna", "ALTER TABLE pages ADD title text; CREATE TABLE public.notes ()");
        as(APPLICATION, "DROP TABLE notes");

        assertThat(as(APPLICATION, "SELECT current_schema || ' ' || current_setting('work_mem')"))
                .isEqualTo("app-wiki 7MB");
    }

    @Test
    void a_role_of_which_the_owner_is_a_member_can_become_an_admin() {
        addUsers();
        as(APPLICATION, "CREATE ROLE bob; GRANT bob TO CURRENT_USER");

        shop.commands.pipe("secret\nsecret\n", "user", "add", "bob", "--user", "root");
        shop.commands.done("user grant bob clerk --user root");

        assertThat(as("bob", "SELECT current_user")).isEqualTo(APPLICATION);
    }

    @Test
    void an_owner_that_is_no_longer_an_admin_leaves_its_objects_to_the_others() {
        addUsers();
        as(APPLICATION, "CREATE TABLE pages AS SELECT 1 n; CREATE VIEW both_tables AS TABLE pages UNION ALL TABLE t");

        as(APPLICATION, "ALTER ROLE CURRENT_USER SET role = meridian_owner");

        shop.commands.done("role grant wiki read shop --on database --user root");

        assertThatThrownBy(() -> as(APPLICATION, "DROP TABLE pages CASCADE")).hasMessageContaining("must be owner");
        assertThat(as(APPLICATION, "TABLE both_tables")).isEqualTo("1");
        await("meridian_owner", () -> as("anna", "SELECT current_user"));
        as("anna", "ALTER TABLE pages ADD title text");

        shop.commands.done("role grant clerk read shop --on database --user root");
        assertThatThrownBy(() -> as("anna", "DROP TABLE pages CASCADE")).hasMessageContaining("must be owner");
    }
}
