package meridian.deploy.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.deploy.spec.Programs;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeImportTest {
    private static final String POSTGRES =
            "db: {image: 'postgres:17', environment: [POSTGRES_USER=git, POSTGRES_PASSWORD=word, POSTGRES_DB=repos]}";

    record Files(Map<String, String> contents) implements ComposeImport.Folder {
        @Override
        public Optional<String> read(String path) {
            return Optional.ofNullable(contents.get(path));
        }

        @Override
        public boolean isFile(String path) {
            return contents.containsKey(path);
        }
    }

    private static ComposeImport.Result convert(String compose, Map<String, String> files) {
        ComposeImport.Result result =
                ComposeImport.convert(compose, "wiki", URI.create("https://wiki.example.org"), new Files(files));
        // The command replaces the paths of files by hashes.
        Tree file = YamlText.parseUntrusted(result.yaml().replaceAll("(?m)^ *files: .*$", ""));
        var _ = Programs.parse("wiki", file.only(List.of("services", "jobs")), List.of("eu", "us"));
        return result;
    }

    private static ComposeImport.Result convert(String... services) {
        return convert("services:\n  " + String.join("\n  ", services), Map.of());
    }

    private static JsonNode at(ComposeImport.Result result, String pointer) {
        return YamlText.parse(result.yaml()).json().at(pointer);
    }

    @Test
    void a_database_becomes_a_resource_with_a_link() {
        ComposeImport.Result result = convert("""
                services:
                  server:
                    image: gitea/gitea:1
                    restart: always
                    environment:
                      DB_TYPE: postgres
                      DB_HOST: postgres:5432
                      DB_NAME: git
                      DB_USER: git
                      DB_PASSWD: git
                      ADMIN_USER: git
                    volumes:
                      - ./data:/data
                      - /etc/localtime:/etc/localtime:ro
                    ports: ["3000:3000", "222:22"]
                    depends_on: [postgres]
                  postgres:
                    image: postgis/postgis:17-3.5
                    environment: {POSTGRES_USER: git, POSTGRES_PASSWORD: git}
                """, Map.of());

        assertThat(result.yaml()).isEqualTo("""
                name: wiki
                databases: {wiki: {extensions: [postgis]}}
                services:
                  server:
                    image: docker.io/gitea/gitea:1
                    route: [wiki.example.org]
                    publish: [222:22]
                    port: 3000
                    expose: [22]
                    links: {postgres/git: databases.wiki}
                    volumes: {data: {path: /data, size: 10GiB}}
                    env:
                      DB_TYPE: postgres
                      DB_HOST: postgres:5432
                      DB_NAME: git
                      DB_USER: $(PGUSER)
                      DB_PASSWD: git
                      ADMIN_USER: git
                """);
        assertThat(String.join("\n", result.notes()))
                .contains("postgres becomes the database wiki", "Port 3000 of server is taken for HTTP")
                .contains("Not carried over: /etc/localtime", "empty volume data instead of the folder ./data");
    }

    @Test
    void each_service_gets_a_link_for_the_names_that_it_may_use() {
        ComposeImport.Result result = convert(
                "web: {image: web, command: 'wait-for wiki_db:5432'}",
                "worker: {image: web}",
                POSTGRES.replace("{image", "{container_name: wiki_db, image"));

        assertThat(at(result, "/services/web/links").propertyStream().map(Map.Entry::getKey))
                .containsExactly("db/repos", "wiki_db/repos");
        assertThat(at(result, "/services/worker/links").toString()).isEqualTo("{\"db/repos\":\"databases.wiki\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db:5433 | user: postgres                                      | another port than 5432
            db      | command: postgres -c fsync=off                      | a command of its own
            db      | volumes: ["./init:/docker-entrypoint-initdb.d:ro"]  | scripts that run as a superuser
            """)
    void a_database_that_does_more_than_a_link_stays_a_container(String host, String keys, String reason) {
        ComposeImport.Result result = convert(
                "web: {image: web, depends_on: [db], environment: {DB_HOST: '" + host + "'}}",
                "db: {image: postgres, " + keys + "}");

        assertThat(result.notes()).anySatisfy(note -> assertThat(note).contains("db stays a container", reason));
        assertThat(result.yaml()).contains("after: [db]").doesNotContain("links");
    }

    @Test
    void redis_minio_and_kafka_become_resources() {
        ComposeImport.Result result = convert("""
                services:
                  web:
                    image: web
                    environment:
                      BROKER: redis://:word@cache:6379/1
                      S3_ENDPOINT: http://s3:9000
                      S3_ACCESS_KEY: minioadmin
                      S3_SECRET_KEY: minioadmin
                      S3_BUCKET: uploads
                      KAFKA: kafka:9092
                      ORDERS_TOPIC: orders
                  cache: {image: redis, command: redis-server --maxmemory-policy allkeys-lru}
                  s3: {image: quay.io/minio/minio}
                  kafka: {image: apache/kafka}
                """, Map.of());

        assertThat(result.yaml())
                .contains("cache: {eviction: allkeys-lru}", "buckets: {wiki-uploads: {}}", "topics: {wiki-orders: {}}");
        assertThat(at(result, "/services/web/env").valueStream().map(JsonNode::asText))
                .containsExactly(
                        "redis://:word@cache:6379/1",
                        "$(AWS_ENDPOINT_URL)",
                        "$(AWS_ACCESS_KEY_ID)",
                        "$(AWS_SECRET_ACCESS_KEY)",
                        "wiki-uploads",
                        "$(KAFKA_BOOTSTRAP_SERVERS)",
                        "wiki-orders");
        assertThat(at(result, "/services/web/links/cache").asText()).isEqualTo("cache");
        assertThat(at(result, "/services")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            $SET-${SET}                  | a b-a b
            $$SET $ 5$                   | $SET $ 5$
            ${EMPTY:-x}${EMPTY-y}        | x
            ${ABSENT:-${SET}}            | a b
            ${SET:+on}${ABSENT+off}      | on
            ${ABSENT}                    | ''
            ${REQUIRED:?set it}          | $(REQUIRED)
            ${API_KEY}                   | $(API_KEY)
            ${SERVICE_REALBASE64_32_KEY} | $(SERVICE_REALBASE64_32_KEY)A=
            ${SERVICE_URL_WEB}/a         | https://wiki.example.org/a
            """)
    void variables_are_substituted_and_credentials_become_secrets(String given, String expected) {
        ComposeImport.Result result = convert(
                "services: {web: {image: web, environment: {A: '" + given + "'}}}",
                Map.of(".env", "# comment\nSET=\"a b\"\nEMPTY=\nexport API_KEY=private # comment\n"));

        assertThat(at(result, "/services/web/env/A").textValue()).isEqualTo(expected);
        assertThat(result.yaml()).doesNotContain("private");
    }

    @Test
    void a_template_of_coolify_gets_its_routes_and_generated_secrets() {
        ComposeImport.Result result = convert("""
                services:
                  web:
                    image: web
                    environment: [SERVICE_URL_WEB_8080, KEY=$SERVICE_PASSWORD_64_WEB, API=$SERVICE_FQDN_API]
                    healthcheck: {test: [CMD, check, "-p$SERVICE_PASSWORD_64_WEB", "$$5"], start_period: 2m30s}
                    volumes: [{type: bind, source: ./a.conf, target: /etc/a.conf, content: "root $uri;"}]
                  api: {image: api, environment: [SERVICE_URL_API=/v1]}
                """, Map.of());

        assertThat(result.yaml())
                .contains("generated-secrets: {SERVICE_PASSWORD_64_WEB: 64}", "port: 8080", "start-timeout: 150s");
        assertThat(at(result, "/services/web/route/0").asText()).isEqualTo("wiki.example.org");
        assertThat(at(result, "/services/api/route/0").asText()).isEqualTo("api.wiki.example.org/v1");
        assertThat(at(result, "/services/web/health-command").asText())
                .isEqualTo("\"check\" \"-p${SERVICE_PASSWORD_64_WEB}\" \"\\$5\"");
        assertThat(result.files()).isEqualTo(Map.of("wiki.files/web/etc/a.conf", "root $uri;"));
    }

    @Test
    void other_services_stay_containers_under_valid_names() {
        ComposeImport.Result result = convert("""
                x-common: &common {image: web, mem_limit: 1.5g, environment: {INDEX: "http://full_text:7700/a"}}
                services:
                  web: {<<: *common, command: serve --title "a b" 'c "d"', depends_on: [full_text], expose: [80]}
                  worker: {<<: *common, mem_limit: 64m, privileged: true, volumes: ["./a.conf:/a.conf", "data:/data"]}
                  full_text: {image: search, ports: ["127.0.0.1:3306:3306"], volumes: ["data:/data", /cache]}
                """, Map.of("./a.conf", ""));

        assertThat(at(result, "/services/web/command").valueStream().map(JsonNode::asText))
                .containsExactly("serve", "--title", "a b", "c \"d\"");
        assertThat(result.yaml())
                .contains("INDEX: http://full-text:7700/a", "after: [full-text]", "memory: 1536MiB", "memory: 64MiB")
                .contains("files: {/a.conf: ./a.conf}", "full-text-cache: {path: /cache")
                .doesNotContain("publish", "route");
        assertThat(at(result, "/services/worker/health").asText()).isEqualTo("none");
        assertThat(result.notes())
                .contains(
                        "Not carried over: privileged of worker.",
                        "Not carried over: /data of full_text, because worker has that volume, and it cannot be shared.");
    }

    @Test
    void a_service_that_runs_once_becomes_a_release_command_or_a_job() {
        ComposeImport.Result result = convert(
                "web: {image: web, depends_on: {migrate: &done {condition: service_completed_successfully}, other: *done}}",
                "other: {image: other, command: migrate}",
                "migrate: {image: web, command: migrate}",
                "seed: {image: web, command: seed, restart: 'no'}");

        assertThat(at(result, "/jobs").propertyStream().map(Map.Entry::getKey)).containsExactly("other", "seed");
        assertThat(at(result, "/services/web/before/0").asText()).isEqualTo("migrate");
    }

    @Test
    void a_build_is_kept_also_for_a_service_that_uses_its_image() {
        ComposeImport.Result result = ComposeImport.convert(
                "services: {web: {image: own, build: {context: src, args: [A=b, UNSET], ssh: x}}, worker: {image: own}}",
                "wiki",
                URI.create("http://wiki"),
                new Files(Map.of()));

        assertThat(at(result, "/services/worker/build").toString())
                .isEqualTo("{\"context\":\"src\",\"args\":{\"A\":\"b\"}}");
        assertThat(result.notes()).contains("Not carried over: ssh in the build of web.");
    }

    @Test
    void only_a_template_of_coolify_shares_the_default_of_a_variable() {
        String service = "web: {image: web, environment: ['A=${NAME}', 'B=${NAME:-wiki}'%s]}";

        assertThat(at(convert(service.formatted("")), "/services/web/env/A").asText())
                .isEmpty();
        assertThat(at(convert(service.formatted(", SERVICE_URL_WEB")), "/services/web/env/A")
                        .asText())
                .isEqualTo("wiki");
    }

    @Test
    void no_credential_is_lost_confused_or_copied_without_a_note() {
        ComposeImport.Result result = convert(
                """
                services:
                  a: {image: a, env_file: a.env, command: [sh, -c, "run --pass '${PASSWORD}' \\"it's $PASSWORD\\""]}
                  b: {image: b, env_file: [b.env]}
                """,
                Map.of(
                        ".env", "PASSWORD=one\nHOST=mail",
                        "a.env", "PASSWORD=${PASSWORD}\nMAIL=smtp://me:word@${HOST}\nRAW='${HOST}'",
                        "b.env", "PASSWORD=two"));

        assertThat(at(result, "/services/a/command/2").asText())
                .isEqualTo("run --pass ''\"${PASSWORD}\"'' \"it's ${PASSWORD}\"");
        assertThat(result.yaml()).contains("MAIL: smtp://me:word@mail", "RAW: \"${HOST}\"", "PASSWORD: $(PASSWORD_2)");
        assertThat(result.secrets()).containsExactly("PASSWORD", "PASSWORD_2");
        assertThat(result.notes()).anyMatch(note -> note.startsWith("MAIL of a may be a credential"));
    }

    @Test
    void a_file_that_compose_would_refuse_is_refused() {
        assertThatThrownBy(() -> convert("web: {image: '${A'}")).hasMessageContaining("a } is missing");
        assertThatThrownBy(() -> convert("name: a", Map.of())).hasMessageContaining("no services");
    }
}
