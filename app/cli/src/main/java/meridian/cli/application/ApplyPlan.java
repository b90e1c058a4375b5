package meridian.cli.application;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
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
    private final List<ResourceChange<?>> declared = new ArrayList<>();
    private final List<ResourceChange<?>> removed = new ArrayList<>();

    /** @throws meridian.server.config.InvalidConfigException with all problems of the file */
    ApplyPlan(
            ApplicationFile file,
            List<Component<?>> components,
            Inventory inventory,
            Function<Set<String>, ApplyContext> connect) {
        Map<ResourceType<?>, List<Declaration>> sections = new LinkedHashMap<>();
        ApplicationCommand.typesOf(components).forEach(type -> sections.put(type, file.declarations(type.section())));
        List<String> grants = new ArrayList<>();
        sections.forEach((type, all) -> all.forEach(each -> grants.addAll(type.grants(each.name()))));
        sections.put(new RoleResource(components, grants), file.declarations(RoleResource.SECTION));
        Set<String> ids = new TreeSet<>();
        sections.forEach(
                (type, all) -> all.forEach(each -> ids.add(type.section().id(each.name()))));

        this.file = file;
        this.inventory = inventory;
        this.context = connect.apply(ids);
        this.application = file.application(ids);
        sections.forEach(this::compare);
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
        Set<String> existing = file.hasValidHeader() ? type.names(context) : Set.of();
        Function<String, Optional<S>> find =
                name -> existing.contains(name) ? Optional.of(type.get(context, name)) : Optional.empty();
        undeclared.forEach(name -> removed.add(new ResourceChange<>(type, name, find.apply(name), Optional.empty())));
        for (Declaration each : declarations) {
            List<String> path = ApplicationFile.path(type.section(), each.name());
            Optional<S> current = find.apply(each.name());
            file.problems()
                    .attempt(
                            path,
                            each.yaml(),
                            () -> check(
                                    path,
                                    new ResourceChange<>(type, each.name(), current, Optional.of(type.parse(each)))))
                    .ifPresent(declared::add);
        }
    }

    private <S> ResourceChange<S> check(List<String> path, ResourceChange<S> change) {
        if (file.hasValidHeader()) {
            inventory
                    .otherOwner(application.name(), change.id())
                    .ifPresent(owner -> file.problems().add(path, "belongs to application \"" + owner + "\""));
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
        }
        return change;
    }
}
