package meridian.node.application;

import static meridian.server.Refusal.Code.NOT_FOUND;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.ResidencyKeys;
import meridian.api.Resource;
import meridian.api.ResourceGrant;
import meridian.api.ResourceHandler;
import meridian.api.ResourceKind;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.component.NodeContext;
import meridian.node.application.ApplicationApi.Application;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.YamlText;

/** Writes an application's file from its resources as they are in the cluster. */
record Export(NodeContext node, Inventory inventory, ApplicationApi.Export wanted) {
    String text() {
        String name = wanted.name();
        Application application = inventory.find(name).orElseGet(this::newApplication);
        ObjectNode file = Json.object().put("name", name);
        ObjectNode inherited = Json.object()
                .put(Declaration.HOME, application.home())
                .put(
                        Declaration.SURVIVE,
                        application.growsWithCluster()
                                ? Declaration.written(Survival.NODE, node.cluster())
                                : application.survive());
        ObjectNode residency = ResidencyKeys.write(node.residencies().of(ResourceType.APPLICATION.id(name)));
        inherited.setAll(residency);
        file.setAll(inherited);
        if (application.growsWithCluster()) {
            file.remove(Declaration.SURVIVE);
        }
        List<ResourceGrant> implied = AccountKind.defaults(node.report().components(), name);
        List<ResourceKind<?, ?>> kinds = ApplicationFile.kindsOf(node.report().components());
        Set<ResourceId> parts = kinds.stream()
                .filter(_ -> wanted.all())
                .flatMap(kind -> node.api().find(kind).stream())
                .flatMap(handler ->
                        handler.resource().names().stream().flatMap(each -> handler.kind().parts(each).stream()))
                .collect(Collectors.toSet());
        for (ResourceKind<?, ?> kind : kinds) {
            Map<String, ObjectNode> resources =
                    node.api().find(kind).map(handler -> read(handler, parts)).orElse(Map.of());
            resources.forEach((resource, keys) -> {
                keys.properties().removeIf(key -> key.getValue().equals(inherited.get(key.getKey())));
                implied.addAll(kind.grants(resource));
            });
            if (kind.content() == ResourceKind.Content.RELEASE) {
                resources.values().forEach(file::setAll);
            } else if (!resources.isEmpty()) {
                file.set(
                        kind.section(),
                        kind.isSingle() ? resources.get(name) : Json.object().setAll(resources));
            }
        }
        AccountKind role = new AccountKind(node.report().components(), implied);
        new AccountResource(node, role)
                .find(name)
                .map(spec -> spec.grants().stream()
                        .filter(grant -> implied.stream()
                                .noneMatch(each -> each.toString().equals(grant)))
                        .toList())
                .filter(grants -> !grants.isEmpty())
                .ifPresent(grants -> file.putObject(role.section()).set("grants", Json.tree(grants)));
        return YamlText.write(file);
    }

    private Application newApplication() {
        if (!wanted.all()) {
            throw new Refusal(
                    NOT_FOUND,
                    "There is no application \"" + wanted.name() + "\". Applications: "
                            + inventory.applications().stream()
                                    .map(Application::name)
                                    .toList());
        }
        List<Site> sites = Declaration.awaitSites(node.cluster());
        String home = sites.getFirst().region();
        Survival best = ApplicationFile.bestSurvival(home, sites);
        return new Application(wanted.name(), home, best, Set.of(), best == Survival.NODE);
    }

    private <S> Map<String, ObjectNode> read(ResourceHandler<S, ?> handler, Set<ResourceId> parts) {
        Resource<S, ?> resource = handler.resource();
        ResourceKind<S, ?> kind = resource.kind();
        Stream<String> names = wanted.all()
                ? resource.names().stream()
                        .filter(name -> kind.nameProblem(name).isEmpty()
                                && !parts.contains(kind.id(name))
                                && inventory
                                        .otherOwner(wanted.name(), kind.id(name))
                                        .isEmpty())
                : ApplyPlan.namesOf(kind, inventory.resourcesOf(wanted.name()));
        Map<String, ObjectNode> found = new TreeMap<>();
        names.filter(name -> !kind.isSingle() || name.equals(wanted.name()))
                .forEach(name -> resource.find(name)
                        .ifPresent(spec -> found.put(name, handler.keys(spec, handler.residencyOf(name)))));
        return found;
    }
}
