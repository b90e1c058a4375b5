package meridian.postgres.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DestinationTest {
    private static final Map<String, List<String>> DATABASES =
            Map.of("shop", List.of("test", "old.copy"), "blog", List.of("test", "drafts"));

    @ParameterizedTest
    @CsvSource({
        "shop,          shop blog, [shop]",
        "drafts,        shop blog, [blog.drafts]",
        "drafts,        shop,      []",
        "blog,          shop,      []",
        "blog.drafts,   shop,      []",
        "shop.drafts,   shop blog, []",
        "test,          shop,      [shop.test]",
        "test,          shop blog, '[shop.test, blog.test]'",
        "blog.test,     shop blog, [blog.test]",
        "old.copy,      shop blog, [shop.old.copy]",
        "postgres,      shop,      [shop.postgres]",
        "blog.postgres, shop blog, [blog.postgres]",
        "anna,          shop,      [shop]",
        "anna,          shop blog, '[shop, blog]'"
    })
    void a_name_stands_only_for_databases_that_the_user_may_use(String name, String permitted, String expected) {
        assertThat(Destination.candidates(
                        name,
                        "anna",
                        List.of(permitted.split(" ")),
                        (servers, database) -> servers.stream()
                                .filter(each ->
                                        DATABASES.getOrDefault(each, List.of()).contains(database))
                                .toList()))
                .hasToString(expected);
    }
}
