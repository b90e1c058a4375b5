package meridian.deploy.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import meridian.api.Declaration;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.server.config.YamlText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramsKindTest {
    /** The primary of main is in us, that of stock in ap, and the home is eu. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            main: {}            | watch: 1s                            | us
            main: {}, stock: {} | env: {PGDATABASE: stock}             | ap
            main: {}, stock: {} | links: {db: databases.stock}         | ap
            main: {}, stock: {} | near: stock                          | ap
            main: {}            | near: none                           | eu ap us
            main: {}            | regions: [ap, us]                    | ap us
            main: {}            | regions: [ap, eu], near: main        | ap
            main: {}            | volumes: {a: {path: /a, size: 1GiB}} | eu
            ''                  | watch: 1s                            | eu ap us
            """)
    void a_service_runs_near_its_database_unless_its_file_says_otherwise(
            String databases, String keys, String regions) {
        String file = "{databases: {%s}, services: {web: {command: [app], %s}}}".formatted(databases, keys);
        List<Site> sites = List.of(site("eu"), site("us"), site("ap"));
        Declaration declaration =
                new Declaration("shop", YamlText.parse(file), new VoterPlacement("eu", Survival.REGION), sites, false);

        Programs programs = Programs.parse(
                        "shop", ProgramsKind.KIND.parse(declaration).settings(), List.of())
                .near(database -> Optional.of(database.equals("main") ? "us" : "ap"));

        assertThat(String.join(" ", programs.regionsOf("web"))).isEqualTo(regions);
    }

    private static Site site(String region) {
        return new Site(new NodeId(region), region, region);
    }
}
