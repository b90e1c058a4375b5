package meridian.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.server.Json;
import meridian.server.config.ConfigFile;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;

class ProcessTemplateTest {
    /** Version 1.0.0 stored a service with these fields, and requires all but the account, the sandbox and the origin. */
    private static final String OF_SERVICE = """
            {"command":["app"],"directory":"/","env":{"A":"b"},"account":"app-shop","service":"shop-web","health":"/up",
             "memoryBytes":67108864,"startTimeoutMillis":120000,"drainTimeoutMillis":30000,"stopTimeoutMillis":10000,
             "sandbox":{"read":[],"write":[],"ports":[],"cpus":0.5,"tasks":2000},
             "origin":{"application":"shop","release":3,"build":"ab","image":null,"secrets":{"KEY":7}}}""";

    private static final ProcessTemplate SERVICE = new ReleaseProcess(
            read("{command: app, env: {A: b}, health: /up, memory: 64MiB, cpus: 0.5}", ProcessSpec.Role.SERVICE),
            "shop-web",
            "app-shop",
            new Origin("shop", 3, "ab", null, Map.of("KEY", 7L)));

    private static ProcessSpec read(String keys, ProcessSpec.Role role) {
        return ConfigFile.read(YamlText.parse(keys), fields -> ProcessSpec.read(fields, role, ProcessSpec.UNLIMITED));
    }

    /** Otherwise the first apply after an upgrade would replace all instances. */
    @Test
    void a_service_that_version_1_0_0_stored_equals_the_same_keys_read_now() {
        assertThat(Json.decode(Bytes.utf8(OF_SERVICE).array(), ProcessTemplate.class))
                .isEqualTo(SERVICE);
    }

    @Test
    void a_service_is_stored_with_the_fields_that_version_1_0_0_reads() throws IOException {
        JsonNode stored = Json.read(Json.encode(SERVICE));

        Json.read(OF_SERVICE)
                .forEachEntry((field, value) ->
                        assertThat(stored.get(field)).as(field).isEqualTo(value));
    }

    @Test
    void the_process_of_a_target_equals_its_stored_copy() {
        ProcessTemplate process =
                new PlainProcess(read("{command: app}", ProcessSpec.Role.TARGET), "shop", null, "/srv");

        assertThat(Json.decode(Json.encode(process), ProcessTemplate.class)).isEqualTo(process);
    }

    @Test
    void the_name_of_all_groups_of_an_application_includes_no_other() {
        assertThat(GroupName.parse("shop.")).isEqualTo(GroupName.allOf("shop"));
        assertThat(Stream.of("shop.web", "shop", "shop-two.web")
                        .filter(name -> GroupName.allOf("shop").includes(GroupName.parse(name))))
                .containsExactly("shop.web");
    }
}
