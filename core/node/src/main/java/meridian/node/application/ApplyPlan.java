package meridian.node.application;

import com.fasterxml.jackson.databind.JsonNode;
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
import meridian.api.Change;
import meridian.api.Declaration;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceGrant;
import meridian.api.ResourceHandler;
import meridian.api.ResourceKind;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.component.NodeContext;
import meridian.node.application.ApplicationApi.Application;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;

/** Compares an application file with the cluster, and changes nothing. */
final class ApplyPlan {
    private final ApplicationFile file;
    private final Request request;
    private final Inventory inventory;
    private final Application application;
    private final DeclaredPorts ports;
    private final ResidencyPlan residency;
    private final Map<Resource<?, ?>, List<String>> created = new LinkedHashMap<>();
    private final Map<ResourceId, String> wholeByPart = new HashMap<>();
    private final List<ResourceChange<?>> declared = new ArrayList<>();
    private final List<ResourceChange<?>> removed = new ArrayList<>();

    /** @throws InvalidConfigException with all problems of the file */
    ApplyPlan(ApplicationFile file, NodeContext node, Request request, Inventory inventory, DeclaredPorts ports) {
        SequencedMap<ResourceKind<?, ?>, List<Declaration>> sections = new LinkedHashMap<>();
        ApplicationFile.kindsOf(node.report().components())
                .forEach(kind -> sections.put(kind, file.declarations(kind)));
        List<ResourceGrant> grants = AccountKind.defaults(node.report().components(), file.name());
        sections.forEach((kind, all) -> all.forEach(each -> grants.addAll(kind.grants(each.name()))));
        AccountResource role =
                new AccountResource(node, new AccountKind(node.report().components(), grants));
        // First, because processes start with its user.
        sections.putFirst(role.kind(), file.declarations(role.kind()));
        Set<ResourceId> ids = new TreeSet<>();
        sections.forEach((kind, all) -> all.forEach(each -> ids.add(kind.id(each.name()))));
        this.file = file;
        this.request = request;
        this.inventory = inventory;
        this.application = file.application(ids);
        this.ports = ports;
        this.residency = new ResidencyPlan(file, node);
        Set<ResourceId> known = new HashSet<>(ids);
        inventory.applications().forEach(each -> known.addAll(each.resources()));
        sections.keySet()
                .forEach(kind -> namesOf(kind, known)
                        .forEach(name -> kind.parts(name).forEach(part -> wholeByPart.put(part, kind.label(name)))));
        sections.forEach((kind, all) -> {
            // Asking for the resources of other sections would start their components.
            if (!all.isEmpty() || !undeclared(kind).isEmpty()) {
                Optional<ResourceHandler<?, ?>> handler = kind instanceof AccountKind
                        ? Optional.of(node.api().handlerOf(role))
                        : node.api().find(kind);
                if (handler.isPresent()) {
                    compare(handler.get(), all);
                } else {
                    file.problems()
                            .add(
                                    file.nodeOf(kind.section()),
                                    node.locality().id() + " does not run the component for this");
                }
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
    static Stream<String> namesOf(ResourceKind<?, ?> kind, Set<ResourceId> ids) {
        return ids.stream().filter(id -> id.is(kind.type())).map(ResourceId::name);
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
            Tree settings = each.settings();
            Optional<String> nameProblem = kind.nameProblem(each.name());
            nameProblem.ifPresent(problem -> file.problems().add(settings, problem));
            Optional<S> current =
                    file.hasValidName() && nameProblem.isEmpty() ? resource.find(each.name()) : Optional.empty();
            Declaration placed = current.isPresent() ? file.asGrown(each, kind.keys(current.get())) : each;
            Optional<S> parsed = file.problems().attempt(settings, () -> kind.parse(placed));
            if (file.hasValidName()) {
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
                    file.problems().add(settings, denial.get());
                    continue;
                }
                checkClaims(each, change);
                if (nameProblem.isEmpty() && file.hasValidPlacement()) {
                    checkSettings(each, change);
                }
                declared.add(change);
            }
        }
    }

    /** Checks its name and ports against other resources, even if its settings are invalid. */
    private void checkClaims(Declaration declaration, ResourceChange<?> change) {
        Tree settings = declaration.settings();
        Stream.concat(Stream.of(change.id()), change.kind().parts(change.name()).stream())
                .flatMap(id -> inventory.otherOwner(application.name(), id).stream())
                .findFirst()
                .ifPresent(owner -> file.problems().add(settings, "belongs to application \"" + owner + "\""));
        Optional.ofNullable(wholeByPart.get(change.id()))
                .ifPresent(whole -> file.problems().add(settings, "is a part of " + whole));
        List<ResourceKind.Port> open = change.kind().ports(declaration.with(Tree.of(change.currentKeys())));
        for (ResourceKind.Port port : change.kind().ports(declaration)) {
            Tree key = settings.find(port.path());
            ports.add(key.path(), port, open)
                    .ifPresent(problem -> file.problems().add(key, problem));
        }
        if (change.current().isEmpty()) {
            created.computeIfAbsent(change.handler().resource(), _ -> new ArrayList<>())
                    .add(change.name());
        }
    }

    /** Rejected values are replaced by the current ones or the defaults, so that the others can be checked. */
    private <S> void checkSettings(Declaration declaration, ResourceChange<S> change) {
        Tree valid = declaration.settings();
        for (Tree value : declaration.settings().entries().values()) {
            if (!value.isGroup() && file.problems().isRejected(value)) {
                JsonNode current = change.currentKeys().get(value.key());
                valid = current == null ? valid.without(Set.of(value.key())) : valid.with(value.key(), current);
            }
        }
        Optional<S> wanted = change.wanted().isPresent() ? change.wanted() : tryParse(change, declaration.with(valid));
        if (wanted.isPresent()) {
            file.problems().attempt(declaration.settings(), () -> check(declaration.settings(), change, wanted.get()));
        }
    }

    private static <S> Optional<S> tryParse(ResourceChange<S> change, Declaration declaration) {
        try {
            return Optional.of(
                    change.handler().resource().complete(change.kind().parse(declaration), change.current()));
        } catch (InvalidConfigException | Refusal _) {
            // The first attempt has reported its problems.
            return Optional.empty();
        }
    }

    private <S> S check(Tree settings, ResourceChange<S> difference, S wanted) {
        Change<S> change = difference.to(wanted, application);
        difference
                .handler()
                .conflicts(request, change)
                .forEach((key, problem) -> file.problems().add(settings.get(key), problem));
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
                        .forEach(name -> file.problems().add(file.nodeOf(resource.kind(), name), quota.exceeded())));
    }
}
