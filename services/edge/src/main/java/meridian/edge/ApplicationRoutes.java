package meridian.edge;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.cluster.StateFollower;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.component.api.Change;
import meridian.component.api.EmbeddedFile;
import meridian.component.api.Request;
import meridian.component.api.Resource;
import meridian.component.api.ResourceKind;
import meridian.server.Refusal;
import meridian.server.config.YamlTree;

/** Stores each application's {@link GatewayFragment}. */
final class ApplicationRoutes {
    private final NodeContext node;
    private final StoredLimits limits;
    private final SystemState state;

    ApplicationRoutes(NodeContext node, StoredLimits limits) {
        this.limits = limits;
        this.node = node;
        // Apart from the gateway's own state, so that following it does not load the purges.
        this.state = new SystemState(node.group(), "routes");
    }

    /** @throws IllegalArgumentException as {@link GatewayFragment#merge} */
    GatewayConfig merge(String base, Collection<String> fragments) {
        return GatewayFragment.merge(base, fragments, limits, node);
    }

    /** @param listener receives all fragments, ordered by application */
    StateFollower follow(Consumer<List<String>> listener) {
        Map<Bytes, String> texts = new TreeMap<>();
        return state.follow(node.jobs(), (changes, complete) -> {
            if (complete) {
                texts.clear();
            }
            changes.forEach((key, value) ->
                    value.ifPresentOrElse(text -> texts.put(key, text.toUtf8()), () -> texts.remove(key)));
            listener.accept(List.copyOf(texts.values()));
        });
    }

    /** @param base the configuration that the fragments are added to */
    void register(Supplier<String> base) {
        node.api().serve(new Resource<EmbeddedFile, ResourceKind.NoStatus>() {
            @Override
            public RoutesKind kind() {
                return RoutesKind.KIND;
            }

            @Override
            public Collection<String> names() {
                return state.texts("").keySet();
            }

            @Override
            public Optional<EmbeddedFile> find(String name) {
                return state.get(Bytes.utf8(name))
                        .map(row -> EmbeddedFile.parse(row.value().toUtf8()));
            }

            @Override
            public ResourceKind.NoStatus status(Request request, String name) {
                return new ResourceKind.NoStatus();
            }

            @Override
            public void check(Request request, Change<EmbeddedFile> change) {
                Map<String, String> all = new TreeMap<>(state.texts(""));
                all.put(change.name(), YamlTree.write(change.wanted().settings()));
                Refusal.unless(!merge(base.get(), all.values()).listeners().isEmpty(), "the gateway has no listener");
            }

            @Override
            public void apply(Request request, Change<EmbeddedFile> change) {
                // Another application's routes may have changed since the check.
                check(request, change);
                state.update(txn -> txn.put(
                        Bytes.utf8(change.name()),
                        Bytes.utf8(YamlTree.write(change.wanted().settings()))));
            }

            @Override
            public void delete(Request request, String name) {
                state.update(txn -> txn.delete(Bytes.utf8(name)));
            }
        });
    }
}
