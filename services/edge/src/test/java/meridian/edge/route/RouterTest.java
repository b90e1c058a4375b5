package meridian.edge.route;

import static meridian.edge.route.Routes.get;
import static meridian.edge.route.Routes.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import meridian.edge.request.Request;
import meridian.testkit.Gen;
import meridian.testkit.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouterTest {
    private static final List<String> HOSTS =
            List.of("example.org", "a.example.org", "b.a.example.org", "other.net", "");
    private static final List<String> HOST_PATTERNS =
            List.of("example.org", "a.example.org", "*.example.org", "*.a.example.org", "*.org", "*");
    private static final List<String> PATHS =
            List.of("/", "/a", "/a/", "/a/b", "/a/b/", "/a//b", "/a/b/c", "/b", "/b/a/c/d", "//", "/ab");
    private static final List<String> PATH_PATTERNS = List.of(
            "/",
            "/*",
            "/a",
            "/a/",
            "/a/*",
            "/a/b",
            "/a/b/*",
            "/{x}",
            "/{x}/b",
            "/a/{x}",
            "/{x}/{y}/*",
            "~/a.*",
            "~.*b");
    private static final List<HttpMethod> METHODS = List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST);

    @Test
    void the_index_agrees_with_a_linear_scan() {
        Property.forAll(traffic(), traffic -> {
            List<RouteConfig> configs = traffic.configs();
            Router router = Routes.router(configs);
            for (Request each : traffic.requests) {
                assertThat(found(router, each))
                        .as(each.toString())
                        .isEqualTo(configs.stream()
                                .filter(it -> takes(it.match(), each))
                                .findFirst());
            }
        });
    }

    @Test
    void no_matched_route_is_reported_as_unreachable() {
        Property.forAll(traffic(), traffic -> {
            Router router = Routes.router(traffic.configs());
            String warnings = String.join("\n", router.warnings());
            for (Request each : traffic.requests) {
                found(router, each)
                        .ifPresent(it -> assertThat(warnings).doesNotContain("'" + it.name() + "' is never reached"));
            }
        });
    }

    private static Optional<RouteConfig> found(Router router, Request request) {
        return Optional.ofNullable(router.find(request)).map(Route::config);
    }

    private static Gen<Traffic> traffic() {
        Gen<String> route = Gen.elements(HOST_PATTERNS)
                .with(Gen.elements(PATH_PATTERNS), "host: \"%s\", path: \"%s\""::formatted)
                .with(Gen.elements(METHODS), "match: {%s, methods: %s}, service: api"::formatted);
        Gen<Request> request =
                (randomness, _) -> request(randomness.pick(METHODS), randomness.pick(HOSTS), randomness.pick(PATHS));
        return route.list().with(request.list(), Traffic::new);
    }

    private record Traffic(List<String> routes, List<Request> requests) {
        List<RouteConfig> configs() {
            StringBuilder yaml = new StringBuilder();
            for (int i = 0; i < routes.size(); i++) {
                yaml.append("- {name: route%d, %s}\n".formatted(i, routes.get(i)));
            }
            return routes.isEmpty() ? List.of() : Routes.read(yaml.toString());
        }
    }

    private static boolean takes(Match match, Request request) {
        return match.hosts().stream().anyMatch(it -> it.takes(request.host()))
                && match.paths().stream().anyMatch(it -> it.takes(request.path()))
                && match.allows(request);
    }

    @Test
    void a_route_without_conditions_matches_everything() {
        Router router = Routes.router("- service: api");
        assertThat(router.find(get("/a"))).isNotNull();
        assertThat(router.find(request(HttpMethod.OPTIONS, "", "*"))).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "/a, /a, true",
        "/a, /a/, false",
        "/a/*, /a, true",
        "/a/*, /a/b/c, true",
        "/a/*, /ab, false",
        "/users/{id}/posts, /users/7/posts, true",
        "/users/{id}/posts, /users//posts, false",
        "/users/{id}/posts, /users/7/8/posts, false",
        "~/[0-9]+, /12, true",
        "~/[0-9]+, /12a, false",
        "/café au lait, /caf%c3%a9%20au%20lait, true",
        "/%7euser, /~user, true"
    })
    void paths_match(String pattern, String path, boolean matches) {
        assertThat(PathPattern.parse(pattern).takes(get(path).path())).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({
        "'headers: {X-Version: \"2\"}', true",
        "'headers: {X-Version: \"3\"}', false",
        "'headers: {x-version: \"*\"}', true",
        "'headers: {X-Version: \"~[12]\"}', true",
        "'headers: {X-Version: \"~[12]\", X-Other: \"*\"}', false",
        "'query: {page: \"a b\"}', true",
        "'query: {page: a}', false",
        "'query: {missing: \"*\"}', false",
        "'listener: [safe, web]', true",
        "'listener: safe', false",
        "'scheme: http', true",
        "'scheme: https', false",
        "'methods: [POST, PUT]', false"
    })
    void all_conditions_must_be_met(String match, boolean met) {
        Request request = get("/?page=a+b", "X-Version", "1", "X-Version", "2");
        assertThat(Routes.router("- {match: {" + match + "}, service: api}").find(request) != null)
                .isEqualTo(met);
    }

    @Test
    void a_query_that_is_no_list_of_parameters_meets_no_condition() {
        assertThat(Routes.router("- {match: {query: {a: \"*\"}}, service: api}").find(get("/?a=%zz")))
                .isNull();
    }

    @Test
    void get_also_matches_head() {
        Router router = Routes.router("- {match: {methods: get}, service: api}");
        assertThat(router.find(request(HttpMethod.HEAD, "a", "/"))).isNotNull();
        assertThat(router.find(request(HttpMethod.POST, "a", "/"))).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "- {match: {path: /a/*}, service: api}\n- {match: {path: /a/b}, service: api}",
                "- {match: {host: \"*.org\"}, service: api}\n- {match: {host: [a.org, \"*.b.org\"], path: /a}, service: api}",
                "- {match: {path: \"/{x}\"}, service: api}\n- {match: {path: /a, methods: GET}, service: api}",
                "- {match: {methods: GET}, service: api}\n- {match: {path: /a, methods: HEAD}, service: api}",
                "- {match: {headers: {A: \"*\"}}, service: api}\n- {match: {path: /a, headers: {a: b}}, service: api}",
                "- {match: {path: /a}, service: api}\n- {match: {path: /b}, service: api}\n"
                        + "- {match: {path: [/a, /b], listener: web}, name: web, service: api}"
            })
    void an_unreachable_route_is_reported(String yaml) {
        assertThat(Routes.router(yaml).warnings())
                .singleElement()
                .asString()
                .contains("is never reached", "move it up or remove it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "- {match: {path: /a/b}, service: api}\n- {match: {path: /a/*}, service: api}",
                "- {match: {path: /a/*, methods: GET}, service: api}\n- {match: {path: /a/b}, service: api}",
                "- {match: {host: \"*.a.org\"}, service: api}\n- {match: {host: a.org}, service: api}",
                "- {match: {path: \"/{x}\"}, service: api}\n- {match: {path: /}, service: api}",
                "- {match: {path: /a}, service: api}\n- {match: {path: [/a, /b], listener: web}, name: web, service: api}"
            })
    void a_reachable_route_is_not_reported(String yaml) {
        assertThat(Routes.router(yaml).warnings()).isEmpty();
    }

    @Test
    void other_likely_mistakes_are_reported() {
        assertThat(Routes.router("""
                - {match: {path: /a}, redirect: {}}
                - {name: "/a", match: {path: /b, scheme: http}, redirect: {}}
                """).warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("'/a'", "scheme: http"),
                        second -> assertThat(second).contains("'/a'", "give them a name"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{match: {path: /a}} | add one",
                "{service: a, answer: {status: 404}} | keep one",
                "{match: {path: a}, service: a} | '/a, /a/* or /users/{id}'",
                "{match: {path: /a*}, service: a} | '/a, /a/* or /users/{id}'",
                "{match: {path: \"/a{b}\"}, service: a} | take a regular expression",
                "{match: {path: \"/{a}/{a}\"}, service: a} | uses a name twice",
                "{match: {path: /a/../b}, service: a} | has dots as a segment",
                "{match: {path: \"~[\"}, service: a} | is not a regular expression",
                "{match: {path: '~\\.jpg'}, service: a} | write ~.*\\.jpg",
                "{match: {host: 'a.org:80'}, service: a} | without a port",
                "{match: {path: /a/*}, service: a, rewrite: \"/{id}\"} | {id} stands for nothing",
                "{service: a, rewrite: a} | does not begin with a slash",
                "{service: a, request-headers: {set: {Content-Length: 1}}} | belongs to the connection",
                "{service: a, request-headers: {remove: a b}} | cannot be a header's name",
                "{redirect: {status: 200}} | is not a redirect",
                "{split: [{service: a, weight: 0}]} | all weights are 0"
            })
    void an_error_suggests_a_fix(String route, String advice) {
        assertThatThrownBy(() -> Routes.read("- " + route))
                .hasMessageStartingWith("line 2: routes")
                .hasMessageContaining(advice);
    }

    @Test
    void a_regular_expression_matches_a_long_path_and_a_long_header() {
        String text = "ab".repeat(20_000);
        Router router = Routes.router("[{match: {path: '~/(a|b)*', headers: {X-Key: '~(a|b)*'}}, service: a}]");
        assertThat(router.find(Routes.get("/" + text, "X-Key", text))).isNotNull();
    }

    @Test
    void a_host_may_have_many_labels() {
        String host = "a.".repeat(20_000) + "org";
        assertThat(HostPattern.parse(host).takes(host)).isTrue();
    }
}
