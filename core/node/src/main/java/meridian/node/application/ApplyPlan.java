package meridian.node.application;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.cluster.Residency;
import meridian.component.NodeContext;
import meridian.component.api.Change;
import meridian.component.api.Declaration;
import meridian.component.api.Request;
import meridian.component.api.Resource;
import meridian.component.api.ResourceHandler;
import meridian.component.api.ResourceKind;
import meridian.node.application.ApplicationApi.Application;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.YamlTree;

/** Compares an application file with the cluster, and changes nothing. */
final class ApplyPlan {
    private final ApplicationFile file;
    private final Request request;
    private final Inventory inventory;
    private final Application application;
    private final DeclaredPorts ports;
    private final ResidencyPlan residency;
    private final Map<Resource<?, ?>, List<String>> created = new LinkedHashMap<>();
    private final Map<String, String> wholeByPart = new HashMap<>();
    private final List<ResourceChange<?>> declared = new ArrayList<>();
    private final List<ResourceChange<?>> removed = new ArrayList<>();

    /** @throws InvalidConfigException with all problems of the file */
    ApplyPlan(ApplicationFile file, NodeContext node, Request request, Inventory inventory, DeclaredPorts ports) {
        SequencedMap<ResourceKind<?, ?>, List<Declaration>> sections = new LinkedHashMap<>();
        ApplicationFile.kindsOf(node.report().components())
                .forEach(kind -> sections.put(kind, file.declarations(kind)));
        List<String> grants = AccountKind.defaults(node.report().components(), file.name());
        sections.forEach((kind, all) -> all.forEach(each -> grants.addAll(kind.grants(each.name()))));
        AccountResource role =
                new AccountResource(node, new AccountKind(node.report().components(), grants));
        // First, because processes start with its user.
        sections.putFirst(role.kind(), file.declarations(role.kind()));
        Set<String> ids = new TreeSet<>();
        sections.forEach((kind, all) -> all.forEach(each -> ids.add(kind.id(each.name()))));
        this.file = file;
        this.request = request;
        this.inventory = inventory;
        this.application = file.application(ids);
        this.ports = ports;
        this.residency = new ResidencyPlan(file, node);
        Set<String> known = new HashSet<>(ids);
        inventory.applications().forEach(each -> known.addAll(each.resources()));
        sections.keySet()
                .forEach(kind -> namesOf(kind, known)
                        .forEach(name -> kind.parts(name).forEach(part -> wholeByPart.put(part, kind.label(name)))));
        sections.forEach((kind, all) -> {
            // Asking for the resources of other sections would start their components.
            if (!all.isEmpty() || !undeclared(kind).isEmpty()) {
                node.api()
                        .find(kind)
                        .or(() -> Optional.of(node.api().handlerOf(role)).filter(_ -> kind instanceof AccountKind))
                        .ifPresentOrElse(
                                handler -> compare(handler, all),
                                () -> file.problems()
                                        .add(
                                                List.of(kind.section()),
                                                node.locality().id() + " does not run the component for this"));
            }
        });
        // Last, because a component that the comparison has started may have created a space.
        created.forEach(this::checkQuota);
        if (file.hasValidName()) {
            residency.check(request, declared, removed);
        }
        file.problems().throwIfAny();
        AccountResource.requireNoOtherPermissions(node.access().state(), application.name());
    }

    ResidencyPlan residency() {
        return residency;
    }

    Application application() {
        return application;
    }

    /** Returns one for each resource. The release follows what it uses. Deletions come last, and in the reverse order, so that nothing is deleted while it is in use. */
    List<ResourceChange<?>> changes() {
        return Stream.concat(
                        declared.stream().sorted(Comparator.comparing(ResourceChange::isRelease)),
                        removed.reversed().stream())
                .toList();
    }

    /** Returns the names in those ids that are of this kind. */
    static Stream<String> namesOf(ResourceKind<?, ?> kind, Set<String> ids) {
        String prefix = kind.id("");
        return ids.stream().filter(id -> id.startsWith(prefix)).map(id -> id.substring(prefix.length()));
    }

    private List<String> undeclared(ResourceKind<?, ?> kind) {
        return namesOf(kind, inventory.resourcesOf(application.name()))
                .filter(name -> !application.resources().contains(kind.id(name)))
                .toList();
    }

    private <S> void compare(ResourceHandler<S, ?> handler, List<Declaration> declarations) {
        ResourceKind<S, ?> kind = handler.kind();
        Resource<S, ?> resource = handler.resource();
        undeclared(kind)
                .forEach(name -> removed.add(new ResourceChange<>(
                        handler, name, resource.find(name), Optional.empty(), true, Residency.ANYWHERE)));
        for (Declaration each : declarations) {
            file.problems().throwIfTooMany();
            List<String> path = ApplicationFile.path(kind, each.name());
            Optional<String> nameProblem = kind.nameProblem(each.name());
            nameProblem.ifPresent(problem -> file.problems().add(path, problem));
            Optional<S> parsed = file.problems().attempt(path, each.yaml(), () -> kind.parse(each));
            if (file.hasValidName()) {
                Optional<S> current = nameProblem.isEmpty() ? resource.find(each.name()) : Optional.empty();
                ResourceChange<S> change = new ResourceChange<>(
                        handler,
                        each.name(),
                        current,
                        parsed.map(spec -> resource.complete(spec, current)),
                        kind.content() == ResourceKind.Content.RELEASE
                                || inventory.resourcesOf(application.name()).contains(kind.id(each.name())),
                        residency.of(handler, each));
                Optional<String> denial = change.denial(request.user());
                if (denial.isPresent()) {
                    file.problems().add(path, denial.get());
                    continue;
                }
                checkClaims(path, each, change);
                if (nameProblem.isEmpty() && file.hasValidPlacement()) {
                    checkSettings(path, each, change);
                }
                declared.add(change);
            }
        }
    }

    /** Checks its name and ports against other resources, even if its settings are invalid. */
    private void checkClaims(List<String> path, Declaration declaration, ResourceChange<?> change) {
        Stream.concat(Stream.of(change.id()), change.kind().parts(change.name()).stream())
                .flatMap(id -> inventory.otherOwner(application.name(), id).stream())
                .findFirst()
                .ifPresent(owner -> file.problems().add(path, "belongs to application \"" + owner + "\""));
        Optional.ofNullable(wholeByPart.get(change.id()))
                .ifPresent(whole -> file.problems().add(path, "is a part of " + whole));
        List<ResourceKind.Port> open = change.kind().ports(declaration.with(change.currentKeys()));
        for (ResourceKind.Port port : change.kind().ports(declaration)) {
            List<String> key =
                    Stream.concat(path.stream(), port.path().stream()).toList();
            ports.add(key, port, open).ifPresent(problem -> file.problems().add(key, problem));
        }
        if (change.current().isEmpty()) {
            created.computeIfAbsent(change.handler().resource(), _ -> new ArrayList<>())
                    .add(change.name());
        }
    }

    /** Rejected values are replaced by the current ones or the defaults, so that the others can be checked. */
    private <S> void checkSettings(List<String> path, Declaration declaration, ResourceChange<S> change) {
        Map<String, Object> settings = new LinkedHashMap<>(declaration.settings());
        declaration.settings().forEach((key, value) -> {
            if (!(value instanceof Map) && file.problems().isRejected(YamlTree.append(path, key))) {
                settings.compute(key, (_, _) -> change.currentKeys().get(key));
            }
        });
        Declaration valid = declaration.with(settings);
        change.wanted()
                .or(() -> tryParse(change, valid))
                .ifPresent(wanted -> file.problems().attempt(path, valid.yaml(), () -> check(path, change, wanted)));
    }

    private static <S> Optional<S> tryParse(ResourceChange<S> change, Declaration declaration) {
        try {
            return Optional.of(
                    change.handler().resource().complete(change.kind().parse(declaration), change.current()));
        } catch (IllegalArgumentException | Refusal _) {
            // The first attempt has reported its problems.
            return Optional.empty();
        }
    }

    private <S> S check(List<String> path, ResourceChange<S> difference, S wanted) {
        Change<S> change = difference.to(wanted, application);
        difference
                .handler()
                .conflicts(request, change)
                .forEach((key, problem) -> file.problems().add(YamlTree.append(path, key), problem));
        if (difference.handler().isNeeded(change)) {
            difference.handler().resource().check(request, change);
        }
        return wanted;
    }

    /** Deletions come last, so they free nothing for this run. */
    private void checkQuota(Resource<?, ?> resource, List<String> names) {
        resource.quota()
                .ifPresent(quota -> names.stream()
                        .skip(Math.max(0, quota.max() - quota.used()))
                        .forEach(name ->
                                file.problems().add(ApplicationFile.path(resource.kind(), name), quota.exceeded())));
    }
}
