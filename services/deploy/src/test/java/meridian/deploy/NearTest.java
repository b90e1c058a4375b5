package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.postgres.PostgresComponent;
import meridian.run.InstanceStatus;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs services and a database in three regions. {@code ProgramsTest} has the defaults. */
@Tag("long")
class NearTest {
    private static List<String> nodesOf(AppCluster app, String service) {
        return app.instances(service).stream().map(InstanceStatus::node).toList();
    }

    @Test
    void a_service_runs_in_the_region_of_its_primary_and_follows_a_failover() {
        try (AppCluster app =
                new AppCluster(TestCluster.inRegions("eu", "us", "ap").with(new PostgresComponent()), "", "")) {
            app.deploy(
                    "one",
                    "home: us",
                    "databases: {shop: {retention: 0d}}",
                    "services: {web: {%1$s, route: /}, all: {%1$s, near: none}}".formatted(AppCluster.SERVER));
            assertThat(nodesOf(app, "web")).containsExactly("n2");
            assertThat(nodesOf(app, "all")).hasSize(3);

            app.cluster.kill(1);

            app.commands.until("app releases shop", "database failover +succeeded");
            String primary =
                    app.commands.done("sql show shop -o json").replaceFirst("(?s).*?\"primary\" : \"(\\w+)\".*", "$1");
            Await.await("web runs beside the new primary", () -> nodesOf(app, "web"), List.of(primary)::equals);
            assertThat(app.get("/")).isEqualTo("one");
        }
    }
}
