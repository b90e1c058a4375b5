package meridian.cli.application;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.component.application.ApplicationApi.Application;
import meridian.component.application.ApplicationApi.Inventory;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.ResourceType;
import meridian.server.config.YamlTree;

/** Compares an application file with the cluster, and changes nothing. */
final class ApplyPlan {
    private final ApplicationFile file;
    private final Inventory inventory;
    private final ApplyContext context;
    private final Application application;
    private final DeclaredPorts ports;
    private final Map<ResourceType<?>, List<String>> created = new LinkedHashMap<>();
    private final List<ResourceChange<?>> declared = new ArrayList<>();
    private final List<ResourceChange<?>> removed = new ArrayList<>();

    /** @throws meridian.server.config.InvalidConfigException with all problems of the file */
    ApplyPlan(
            ApplicationFile file,
            List<Component<?>> components,
            Inventory inventory,
            Function<Application, ApplyContext> connect) {
        SequencedMap<ResourceType<?>, List<Declaration>> sections = new LinkedHashMap<>();
        ApplicationCommand.typesOf(components).forEach(type -> sections.put(type, file.declarations(type.section())));
        List<String> grants = new ArrayList<>();
        sections.forEach((type, all) -> all.forEach(each -> grants.addAll(type.grants(each.name()))));
        // First, because processes start with its user.
        sections.putFirst(new RoleResource(components, grants), file.declarations(RoleResource.SECTION));
        Set<String> ids = new TreeSet<>();
        sections.forEach(
                (type, all) -> all.forEach(each -> ids.add(type.section().id(each.name()))));

        this.file = file;
        this.inventory = inventory;
        this.application = file.application(ids);
        this.context = connect.apply(application);
        this.ports = new DeclaredPorts(context.cluster(), file.problems());
        sections.forEach(this::compare);
        // Last, because a component that the comparison has started may have created a space.
        created.forEach(this::checkQuota);
        file.problems().throwIfAny();
        RoleResource.requireNoOtherPermissions(context.cluster(), application.name());
    }

    Application application() {
        return application;
    }

    ApplyContext context() {
        return context;
    }

    /** One for each resource. Deletions come last, and in the reverse order, so that nothing is deleted while it is in use. */
    List<ResourceChange<?>> changes() {
        return Stream.concat(declared.stream(), removed.reversed().stream()).toList();
    }

    /** Whether the resource exists, and now becomes a part of the application. */
    boolean adopts(ResourceChange<?> change) {
        return change.current().isPresent()
                && !inventory.resourcesOf(application.name()).contains(change.id());
    }

    private <S> void compare(ResourceType<S> type, List<Declaration> declarations) {
        String prefix = type.section().id("");
        List<String> undeclared = inventory.resourcesOf(application.name()).stream()
                .filter(id -> id.startsWith(prefix) && !application.resources().contains(id))
                .map(id -> id.substring(prefix.length()))
                .toList();
        if (declarations.isEmpty() && undeclared.isEmpty()) {
            // A request would start the component.
            return;
        }
        Set<String> existing = file.hasValidName() ? type.names(context) : Set.of();
        Function<String, Optional<S>> find =
                name -> existing.contains(name) ? Optional.of(type.get(context, name)) : Optional.empty();
        undeclared.forEach(name -> removed.add(new ResourceChange<>(type, name, find.apply(name), Optional.empty())));
        for (Declaration each : declarations) {
            List<String> path = ApplicationFile.path(type.section(), each.name());
            Optional<String> nameProblem = type.nameProblem(each.name());
            nameProblem.ifPresent(problem -> file.problems().add(path, problem));
            Optional<S> wanted = file.problems().attempt(path, each.yaml(), () -> type.parse(each));
            if (file.hasValidName()) {
                ResourceChange<S> change = new ResourceChange<>(type, each.name(), find.apply(each.name()), wanted);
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
        ResourceType<?> type = change.type();
        inventory
                .otherOwner(application.name(), change.id())
                .ifPresent(owner -> file.problems().add(path, "belongs to application \"" + owner + "\""));
        List<ResourceType.Port> open = type.ports(declaration.with(change.currentKeys()));
        type.ports(declaration).forEach(port -> ports.add(path, port, open));
        if (change.current().isEmpty()) {
            created.computeIfAbsent(type, _ -> new ArrayList<>()).add(change.name());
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
                .or(() -> tryParse(change.type(), valid))
                .map(wanted ->
                        new ResourceChange<>(change.type(), change.name(), change.current(), Optional.of(wanted)))
                .ifPresent(checkable -> file.problems().attempt(path, valid.yaml(), () -> check(path, checkable)));
    }

    private static <S> Optional<S> tryParse(ResourceType<S> type, Declaration declaration) {
        try {
            return Optional.of(type.parse(declaration));
        } catch (IllegalArgumentException | Failure _) {
            // The first attempt has reported its problems.
            return Optional.empty();
        }
    }

    private <S> ResourceChange<S> check(List<String> path, ResourceChange<S> change) {
        change.conflicts()
                .forEach((key, value) -> file.problems()
                        .add(YamlTree.append(path, key), "is " + value + " in the cluster, and cannot be changed"));
        if (change.isNeeded()) {
            change.type()
                    .check(
                            context,
                            change.name(),
                            change.current(),
                            change.wanted().orElseThrow());
        }
        return change;
    }

    /** Deletions come last, so they free nothing for this run. */
    private void checkQuota(ResourceType<?> type, List<String> names) {
        type.quota(context)
                .ifPresent(quota -> names.stream()
                        .skip(Math.max(0, quota.max() - quota.used()))
                        .forEach(name -> file.problems()
                                .add(
                                        ApplicationFile.path(type.section(), name),
                                        "would exceed " + quota.name() + " (" + quota.max() + ")")));
    }
}
