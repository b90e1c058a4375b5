package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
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
}
