package meridian.node;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.component.UserApi;
import meridian.component.application.ApplicationApi;
import meridian.component.application.ApplicationApi.Application;
import meridian.component.application.ApplicationApi.Inventory;
import meridian.server.Refusal;

/** Serves {@link ApplicationApi}. All applications are in one row, so that no two can claim the same resource. */
final class Applications {
    private final NodeContext node;
    private final JsonRow<Application[]> row;

    Applications(NodeContext context) {
        this.node = context;
        this.row = new JsonRow<>(node.state(), "all", Application[].class);
    }

    void register() {
        UserApi api = new UserApi(node);
        api.read(ApplicationApi.LIST, (request, _) -> {
            request.requireRoot("");
            return inventory(row.get());
        });
        api.local(
                ApplicationApi.SITES,
                (_, _) -> new ApplicationApi.Sites(node.cluster().self().region(), sites()));

        api.audited(ApplicationApi.CLAIM, (request, application) -> change(request, application, Set::addAll));
        api.audited(ApplicationApi.RELEASE, (request, application) -> change(request, application, Set::removeAll));
    }

    private List<Site> sites() {
        return node.cluster().members().stream().map(ClusterMember::site).toList();
    }

    private Inventory inventory(Optional<Application[]> stored) {
        return new Inventory(
                stored.map(Arrays::asList).orElse(List.of()),
                sites(),
                node.access().state().enabled());
    }

    private boolean change(
            UserApi.Request request, Application application, BiConsumer<Set<String>, Set<String>> change) {
        String name = application.name();
        request.requireRoot(name);
        node.state().update(txn -> {
            Inventory before = inventory(row.get(txn));
            Set<String> resources = new TreeSet<>(before.resourcesOf(name));
            change.accept(resources, application.resources());
            resources.forEach(id ->
                    Refusal.unless(before.otherOwner(name, id).isEmpty(), id + " belongs to another application."));
            Stream<Application> others =
                    before.applications().stream().filter(each -> !each.name().equals(name));
            row.put(
                    txn,
                    Stream.concat(others, Stream.of(application.with(resources)))
                            .toArray(Application[]::new));
        });
        return true;
    }
}
