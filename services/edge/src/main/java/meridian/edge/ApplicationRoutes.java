package meridian.edge;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.cluster.StateFollower;
import meridian.cluster.SystemState;
import meridian.command.ApiCall;
import meridian.component.NodeContext;
import meridian.component.UserApi;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;

/** Stores each application's {@link GatewayFragment}. */
final class ApplicationRoutes {
    static final ApiCall<Boolean, All> LIST = new ApiCall<>("edge", "list-routes", Boolean.class, All.class);
    static final ApiCall<Routes, Problem[]> CHECK =
            new ApiCall<>("edge", "check-routes", Routes.class, Problem[].class);
    static final ApiCall<Routes, Boolean> SET = new ApiCall<>("edge", "set-routes", Routes.class, Boolean.class);
    static final ApiCall<String, Boolean> DELETE = new ApiCall<>("edge", "delete-routes", String.class, Boolean.class);

    private final NodeContext node;
    private final StoredLimits limits;
    private final SystemState state;

    record Routes(String application, String text) {}

    record All(Map<String, String> texts) {}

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
        UserApi api = new UserApi(node);
        api.read(LIST, (request, _) -> {
            request.requireRoot("");
            return new All(state.texts(""));
        });
        api.read(CHECK, (request, routes) -> InvalidConfigException.collect(() -> check(request, routes, base)));
        api.audited(SET, (request, routes) -> {
            check(request, routes, base);
            state.update(txn -> txn.put(Bytes.utf8(routes.application), Bytes.utf8(routes.text)));
            return true;
        });
        api.audited(DELETE, (request, application) -> {
            request.requireRoot(application);
            state.update(txn -> txn.delete(Bytes.utf8(application)));
            return true;
        });
    }

    private void check(UserApi.Request request, Routes routes, Supplier<String> base) {
        request.requireRoot(routes.application);
        Map<String, String> all = new TreeMap<>(state.texts(""));
        all.put(routes.application, routes.text);
        Refusal.unless(!merge(base.get(), all.values()).listeners().isEmpty(), "the gateway has no listener");
    }
}
