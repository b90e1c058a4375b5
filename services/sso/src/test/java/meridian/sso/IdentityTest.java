package meridian.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityTest {
    private static final ProviderSpec SPEC = parse("""
        issuer: https://id.example.org
        client-id: client
        rules:
          - {claims: {email: "*@example.org"}, roles: staff}
          - {claims: {groups: ops, /address/country: FR}, roles: [root]}
          - {claims: {sub: "repo:acme/*"}, roles: build}
          - {claims: {sub: "repo:acme/*", ref: main}, roles: deploy}
        """);

    static ProviderSpec parse(String yaml) {
        return ProviderKind.KIND.parse(new Declaration(
                "company", YamlText.parse(yaml), new VoterPlacement("", Survival.NONE), List.of(), false));
    }

    private static Identity person(Map<String, Object> claims) {
        return Identity.ofPerson("company", SPEC, Claims.of(claims, true));
    }

    private static Identity workload(String subject, String ref) {
        return Identity.ofWorkload("github", SPEC, Claims.of(Map.of("sub", subject, "ref", ref), false));
    }

    @Test
    void a_person_gets_the_roles_of_each_rule_whose_claims_all_match() {
        assertThat(person(Map.of("email", "a@example.org", "groups", List.of("dev", "ops")))
                        .roles())
                .containsExactly("staff");
        assertThat(person(Map.of(
                                "email",
                                "a@example.org",
                                "groups",
                                List.of("dev", "ops"),
                                "address",
                                Map.of("country", "FR")))
                        .roles())
                .containsExactly("root", "staff");
    }

    @Test
    void an_unverified_address_matches_no_rule() {
        assertThat(Claims.of(Map.of("email", "a@example.org"), false).all("email"))
                .isEmpty();
        assertThatThrownBy(() -> person(Map.of("email", "a@example.org", "email_verified", false)))
                .hasMessageContaining("No rule");
    }

    @ParameterizedTest
    @CsvSource({
        "a,a,true",
        "a,ab,false",
        "a*,ab,true",
        "a*,ba,false",
        "*@x.org,a@x.org.evil,false",
        "*@x.org,a@xxorg,false",
        "a*a,a,false",
        "a*b*c,acbc,true",
        "a*b*c,ac,false"
    })
    void a_pattern_must_match_the_whole_value(String pattern, String value, boolean matches) {
        assertThat(new Rule(Map.of("c", pattern), List.of()).matches(Claims.of(Map.of("c", value), false)))
                .isEqualTo(matches);
    }

    @Test
    void nobody_gets_the_name_of_root() {
        assertThat(person(Map.of("sub", "repo:acme/", "email", "root")).user()).isEqualTo("root@company");
    }

    @Test
    void long_and_odd_names_fit_every_protocol_and_stay_distinct() {
        assertThat(Stream.of("a:b", "a/b", "é\n'", "x".repeat(99), "x".repeat(100))
                        .map(name -> workload("repo:acme/" + name, "").user()))
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[\\w.@-]{1,63}"));
    }

    @Test
    void a_workload_with_other_roles_is_another_user() {
        assertThat(workload("repo:acme/shop", "pull/1").user())
                .isEqualTo(workload("repo:acme/shop", "pull/2").user())
                .isNotEqualTo(workload("repo:acme/shop", "main").user());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{issuer: 'http://id.example.org'}|https",
                "{rules: [{roles: root}]}|without claims",
                "{client-id: a, audience: a}|not both",
                "{rules: [{claims: {groups: 'null'}, roles: root}]}|no value",
                "{parameters: {state: x}}|itself",
                "{token-lifetime: 0s}|token-lifetime"
            })
    void unsafe_settings_are_refused(String yaml, String problem) {
        assertThatThrownBy(() -> parse(yaml)).hasMessageContaining(problem);
    }

    @Test
    void a_refusal_says_what_has_arrived() {
        assertThatThrownBy(() ->
                        person(Map.of("email", "a@example.org", "email_verified", false, "groups", List.of("/ops"))))
                .hasMessageContainingAll(
                        "email is not verified", "groups is \"/ops\"", "ref is missing", "email_verified");
    }
}
