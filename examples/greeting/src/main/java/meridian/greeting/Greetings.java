package meridian.greeting;

import java.util.Collection;
import java.util.Optional;
import meridian.api.Change;
import meridian.api.Declaration;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.base.Bytes;
import meridian.cluster.SystemState;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Greetings as resources. The endpoints, their OpenAPI schemas, the commands and the section of application files come from {@link #KIND}. */
record Greetings(SystemState state) implements Resource<Greetings.Spec, ResourceKind.NoStatus> {
    static final String PREFIX = "texts/";

    static final ResourceKind<Spec, ResourceKind.NoStatus> KIND =
            new ResourceKind<>("greetings", "greeting", GreetingComponent.KIND, ResourceKind.NoStatus.class) {
                @Override
                public Content content() {
                    return Content.STATELESS;
                }

                @Override
                protected Spec read(Fields fields, Declaration declaration) {
                    return new Spec(fields.required("text", Kinds.TEXT, "What it says."));
                }
            };

    record Spec(String text) {}

    static Bytes key(String name) {
        return Bytes.utf8(PREFIX + name);
    }

    @Override
    public ResourceKind<Spec, ResourceKind.NoStatus> kind() {
        return KIND;
    }

    @Override
    public Collection<String> names() {
        return state.texts(PREFIX).keySet();
    }

    @Override
    public Optional<Spec> find(String name) {
        return state.get(key(name)).map(row -> new Spec(row.value().toUtf8()));
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public void apply(Request request, Change<Spec> change) {
        state.update(
                txn -> txn.put(key(change.name()), Bytes.utf8(change.wanted().text())));
    }

    @Override
    public void delete(Request request, String name) {
        state.update(txn -> txn.delete(key(name)));
    }
}
