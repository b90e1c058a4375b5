package meridian.edge;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.api.Change;
import meridian.api.EmbeddedFile;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.base.Bytes;
import meridian.cluster.StateFollower;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** Stores each application's {@link GatewayFragment}. */
final class ApplicationRoutes {
    private final NodeContext node;
    private final StoredLimits limits;
    private final ApplicationHosts hosts;
    private final SystemState state;

    ApplicationRoutes(NodeContext node, StoredLimits limits, ApplicationHosts hosts) {
        this.hosts = hosts;
        this.limits = limits;
        this.node = node;
        // Apart from the gateway's own state, so that following it does not load the purges.
        this.state = new SystemState(node.group(), "routes");
    }

    /** @throws InvalidConfigException as {@link GatewayFragment#merge} */
    GatewayConfig merge(String base, Map<String, Tree> fragments) {
        return GatewayFragment.merge(YamlText.parseUntrusted(base), fragments, limits, hosts, node);
    }

    ApplicationHosts hosts() {
        return hosts;
    }

    /** Parses stored fragments, and returns them in the order of their keys. */
    static Map<String, Tree> parse(Map<String, String> texts) {
        Map<String, Tree> fragments = new TreeMap<>();
        texts.forEach((key, text) -> fragments.put(
                key, key.equals(RoutesOfServices.KEY) ? YamlText.parseGenerated(text) : YamlText.parseUntrusted(text)));
        return fragments;
    }

    /** @param listener receives all fragments, ordered by application */
    StateFollower follow(Consumer<Map<String, String>> listener) {
        Map<String, String> texts = new TreeMap<>();
        return state.follow(node.jobs(), (changes, complete) -> {
            if (complete) {
                texts.clear();
            }
            changes.forEach((key, value) -> value.ifPresentOrElse(
                    text -> texts.put(key.toUtf8(), text.toUtf8()), () -> texts.remove(key.toUtf8())));
            listener.accept(new TreeMap<>(texts));
        });
    }

    Map<String, String> all() {
        return state.texts("");
    }

    /** @param text empty to delete the fragment */
    void store(String key, String text) {
        state.update(txn -> {
            if (text.isEmpty()) {
                txn.delete(Bytes.utf8(key));
            } else {
                txn.put(Bytes.utf8(key), Bytes.utf8(text));
            }
        });
    }

    /** Checks the configuration that the gateway would have with this fragment. */
    void check(String base, String key, Tree fragment) {
        Map<String, String> others = new TreeMap<>(all());
        others.remove(key);
        Map<String, Tree> all = parse(others);
        all.put(key, fragment);
        Refusal.unless(!merge(base, all).listeners().isEmpty(), REFUSED, "the gateway has no listener");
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
                return all().keySet().stream()
                        .filter(name -> !name.equals(RoutesOfServices.KEY))
                        .toList();
            }

            @Override
            public Optional<EmbeddedFile> find(String name) {
                return state.get(Bytes.utf8(name))
                        .filter(_ -> !name.equals(RoutesOfServices.KEY))
                        .map(row -> EmbeddedFile.parse(row.value().toUtf8()));
            }

            @Override
            public ResourceKind.NoStatus status(Request request, String name) {
                return new ResourceKind.NoStatus();
            }

            @Override
            public void check(Request request, Change<EmbeddedFile> change) {
                var _ = checkedText(change);
            }

            @Override
            public void apply(Request request, Change<EmbeddedFile> change) {
                // Another application's routes may have changed since the check.
                store(change.name(), checkedText(change));
            }

            private String checkedText(Change<EmbeddedFile> change) {
                ApplicationRoutes.this.check(
                        base.get(), change.name(), change.wanted().settings());
                return change.wanted().text();
            }

            @Override
            public void delete(Request request, String name) {
                store(name, "");
            }
        });
    }
}
