package meridian.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.cluster.Cluster;
import meridian.command.ApiCall;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The path of a request, without a node. The user anna may read the shelves whose names begin with "a". */
class RequestPathTest {
    private static final Caller ROOT = new Caller.Certified("root");
    private static final Caller ANNA = new Caller.Certified("anna");
    private static final Access ACCESS = new Access(
            true,
            1,
            Bytes.EMPTY,
            new TreeMap<>(Map.of(
                    "root", new Access.User("root", "", List.of("root"), 1),
                    "anna", new Access.User("anna", "", List.of("reader"), 1))),
            new TreeMap<>(Map.of(
                    "reader",
                    new Access.Role(
                            "reader", List.of(Permission.below("shelf", Permission.Action.READ, Bytes.utf8("a")))))),
            new TreeMap<>());

    private final List<AuditEntry> audited = new CopyOnWriteArrayList<>();
    private final Api api = new Api(new WithoutCluster(audited::add), 64 << 20);

    private record WithoutCluster(AuditTrail audit) implements ApiContext {
        @Override
        public Authorizer authorizer(Caller caller) {
            return new Authorizer(ACCESS, caller);
        }

        @Override
        public void catchUp() {
            // There is no other node to lag behind.
        }

        @Override
        public Cluster cluster() {
            throw new AssertionError("reading a resource needs no cluster");
        }

        @Override
        public ClusterLocks locks() {
            throw new AssertionError("reading a resource needs no lock");
        }
    }

    record Shelf(int boards, String code) {}

    private static final class ShelfKind extends ResourceKind<Shelf, ResourceKind.NoStatus> {
        ShelfKind() {
            super("shelves", "shelf", "shelf", NoStatus.class);
        }

        @Override
        public Content content() {
            return Content.STATELESS;
        }

        @Override
        protected Shelf read(Fields fields, Declaration declaration) {
            return new Shelf(
                    fields.value("boards", Kinds.number("1 to 9", 1, 9), "3", "How many."),
                    declaration.secret(fields, "code", "Opens it."));
        }

        @Override
        public Set<String> secretKeys() {
            return Set.of("code");
        }
    }

    private record Shelves(ShelfKind kind, Collection<String> names) implements Resource<Shelf, ResourceKind.NoStatus> {
        @Override
        public Optional<Shelf> find(String name) {
            return names.contains(name) ? Optional.of(new Shelf(4, "1234")) : Optional.empty();
        }

        @Override
        public ResourceKind.NoStatus status(Request request, String name) {
            return new ResourceKind.NoStatus();
        }

        @Override
        public void apply(Request request, Change<Shelf> change) {
            throw new AssertionError("no test may change a shelf");
        }

        @Override
        public void delete(Request request, String name) {
            throw new AssertionError("no test may delete a shelf");
        }
    }

    private record Response(int status, JsonNode body) {}

    @BeforeEach
    void serveShelves() {
        api.serve(new Shelves(new ShelfKind(), List.of("b1", "a2", "a1", "a3")));
    }

    private Response send(Caller caller, String method, String target, String body) {
        String[] parts = (target + "?").split("\\?", -1);
        AdminRequest request = new AdminRequest(
                method,
                ApiCall.PREFIX + parts[0],
                parts[1],
                Bytes.utf8(body),
                Map.of(),
                "127.0.0.1",
                false,
                Optional.empty());
        AdminResponse response = api.respond(request, caller).join();
        try {
            return new Response(response.status(), Json.read(response.body().array()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Response get(Caller caller, String target) {
        return send(caller, "GET", target, "");
    }

    @Test
    void a_request_needs_a_login() {
        assertThat(get(Caller.UNAUTHENTICATED, "shelves").status).isEqualTo(401);
    }

    @Test
    void a_list_has_only_what_the_user_may_see_in_pages() {
        JsonNode first = get(ANNA, "shelves?limit=2").body;
        JsonNode second = get(ANNA, "shelves?after=" + first.path("next").asText()).body;

        assertThat(first.findValuesAsText("name")).containsExactly("a1", "a2");
        assertThat(second.findValuesAsText("name")).containsExactly("a3");
        assertThat(second.path("next").asText()).isEmpty();
    }

    @Test
    void a_spec_is_returned_with_its_types_and_without_its_secrets() {
        assertThat(get(ROOT, "shelves/b1").body.path("spec")).hasToString("{\"boards\":4}");
    }

    @Test
    void a_denial_is_audited_and_does_not_tell_whether_the_resource_exists() {
        assertThat(get(ANNA, "shelves/b1").status).isEqualTo(403);
        assertThat(get(ANNA, "shelves/b2").status).isEqualTo(403);
        assertThat(get(ANNA, "shelves/a9").status).isEqualTo(404);
        assertThat(audited).extracting(AuditEntry::target).containsExactly("b1", "b2");
    }

    @Test
    void a_body_is_parsed_only_after_its_sender_was_authorized() {
        assertThat(send(ANNA, "PUT", "shelves/a1", "{").status).isEqualTo(403);
        assertThat(send(ROOT, "PUT", "shelves/a1", "{").status).isEqualTo(400);
    }

    @Test
    void a_whole_resource_is_refused_if_a_part_of_it_would_be_ignored() {
        assertThat(send(ROOT, "PUT", "shelves/a1", "{\"spec\": {}, \"boards\": 2}")
                        .body
                        .findValuesAsText("path"))
                .containsExactly("boards");
        assertThat(send(ROOT, "PUT", "shelves/a1", "{\"spec\": {}, \"name\": \"a2\"}")
                        .body
                        .findValuesAsText("path"))
                .containsExactly("name");
    }

    @ParameterizedTest
    @EnumSource
    void a_refusal_gives_the_status_of_its_code(Refusal.Code code) {
        api.forRoot().local(ApiCall.of("POST doors/open", "Opens the doors.", Boolean.class), (_, _) -> {
            throw new Refusal(code, "They are stuck.");
        });

        Response response = send(ROOT, "POST", "doors/open", "");

        assertThat(response.status).isEqualTo(code.status());
        assertThat(response.body.path("code").asText()).isEqualTo(code.name());
    }

    @Test
    void the_document_is_derived_from_the_kind() {
        JsonNode document = get(ANNA, "openapi.json").body;
        JsonNode boards = document.at("/components/schemas/ShelfSpec/properties/boards");

        assertThat(List.of("minimum", "maximum", "example"))
                .map(key -> boards.path(key).intValue())
                .containsExactly(1, 9, 3);
        assertThat(document.path("paths")
                        .path("/api/v1/shelves/{name}")
                        .at("/put/responses")
                        .fieldNames())
                .toIterable()
                .contains("400", "401", "403", "412");
    }
}
