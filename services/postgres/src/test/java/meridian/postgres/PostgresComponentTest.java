package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Permission;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.component.ClientProtocol;
import org.junit.jupiter.api.Test;

class PostgresComponentTest {
    private static Map<String, String> variablesOfInstanceWith(Map<String, String> own) {
        return new PostgresComponent()
                .protocol()
                .orElseThrow()
                .environment(new ClientProtocol.Target(
                        List.of(new Address("node", 5432)),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of("shop"),
                        Optional.of(new ClientProtocol.Instance("node", own, Optional.empty()))));
    }

    @Test
    void the_jdbc_url_of_an_instance_names_the_database_of_its_variable() {
        assertThat(variablesOfInstanceWith(Map.of("PGDATABASE", "stock.pooler")))
                .containsEntry("SPRING_DATASOURCE_URL", "jdbc:postgresql://node:5432/stock.pooler");
        assertThat(variablesOfInstanceWith(Map.of()))
                .containsEntry("SPRING_DATASOURCE_URL", "jdbc:postgresql://node:5432/");
    }

    @Test
    void only_an_instance_with_a_database_gets_its_url() {
        assertThat(variablesOfInstanceWith(Map.of("PGDATABASE", "my shop")))
                .containsEntry("DATABASE_URL", "postgresql://meridian@node:5432/my%20shop");
        assertThat(variablesOfInstanceWith(Map.of())).doesNotContainKeys("DATABASE_URL", "PGDATABASE");
        assertThat(new PostgresComponent().protocol().orElseThrow().credentialVariables())
                .contains("DATABASE_URL", "PGPASSWORD");
    }

    @Test
    void a_database_is_selected_if_the_user_has_no_other() {
        ClientProtocol protocol = new PostgresComponent().protocol().orElseThrow();
        Permission shop = Permission.on("database", Permission.Action.ADMIN, Bytes.utf8("shop"));
        Permission stock = Permission.on("database", Permission.Action.READ, Bytes.utf8("stock"));
        Permission topic = Permission.on("topic", Permission.Action.READ, Bytes.utf8("orders"));

        assertThat(protocol.selection(List.of(shop, topic))).isEqualTo(Map.of("PGDATABASE", "shop"));
        assertThat(protocol.selection(List.of(shop, stock))).isEmpty();
    }
}
