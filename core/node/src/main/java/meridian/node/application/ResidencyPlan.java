package meridian.node.application;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.DataFlow;
import meridian.api.Declaration;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.ResidencyKeys;
import meridian.api.ResourceGrant;
import meridian.api.ResourceHandler;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.server.config.Tree;

/** Checks the residencies of an application file against each other and against the cluster, and stores that of the application. */
final class ResidencyPlan {
    private final ApplicationFile file;
    private final NodeContext node;
    private final ResourceId id;
    private final Residency current;

    ResidencyPlan(ApplicationFile file, NodeContext node) {
        this.file = file;
        this.node = node;
        this.id = ResourceType.APPLICATION.id(file.name());
        this.current = node.residencies().of(id);
    }

    /** The names that every application's role may use are parts of it, such as {@code cache/shop:*}. */
    private List<ResourceId> parts() {
        return AccountKind.defaults(node.report().components(), file.name()).stream()
                .map(ResourceGrant::resource)
                .toList();
    }

    boolean isNeeded() {
        return !current.equals(file.residency());
    }

    String label() {
        return "the residency of \"" + file.name() + "\"";
    }

    Stream<ApplicationApi.Difference> differences() {
        if (!isNeeded()) {
            return Stream.empty();
        }
        List<String> values = ValueDiff.compare(ResidencyKeys.write(current), ResidencyKeys.write(file.residency()));
        return Stream.of(new ApplicationApi.Difference(ApplicationApi.Verb.UPDATE, id, label(), false, values));
    }

    /** Even a new application can have content: its builds, secrets and cache keys may precede it. */
    void apply() {
        node.residencies().set(id, file.residency(), parts(), true);
    }

    /** Returns the residency that a resource is to have, and records its problems. */
    Residency of(ResourceHandler<?, ?> handler, Declaration declaration) {
        if (!handler.kind().hasResidency()) {
            return Residency.ANYWHERE;
        }
        Residency wanted = declaration.residency().value();
        if (wanted.isWithin(file.residency())) {
            boolean isWritten = current.restricts()
                    || !declaration.settings().get(ResidencyKeys.REGIONS).isNothing();
            ResidencyKeys.implicitRemoval(handler.residencyOf(declaration.name()), wanted, isWritten)
                    .ifPresent(problem -> file.problems().add(declaration.settings(), problem));
        } else {
            file.problems()
                    .add(
                            declaration.settings(),
                            "its residency must be within that of the application: "
                                    + file.residency().describe());
        }
        return wanted;
    }

    /** Records the problems of the application's own residency, and the flows that would violate any. */
    void check(Request request, List<ResourceChange<?>> declared, List<ResourceChange<?>> removed) {
        Tree key = file.nodeOf(file.statesResidency() ? ResidencyKeys.REGIONS : "name");
        ResidencyKeys.implicitRemoval(current, file.residency(), file.statesResidency())
                .or(() -> ResidencyKeys.unknownRegion(file.residency(), current, Declaration.sites(node.cluster())))
                .or(() -> Denials.ofRoot(request.user()).filter(_ -> isNeeded()))
                .ifPresent(problem -> file.problems().add(key, problem));
        removed.stream()
                .filter(change -> isNeeded()
                        && change.deletesData()
                        && !change.handler().residencyOf(change.name()).isWithin(file.residency()))
                .forEach(change -> file.problems()
                        .add(key, change.label() + " would not get it: delete that first, or declare it again"));
        ResidencyTable next = tableWith(declared);
        for (ResourceChange<?> change : declared) {
            report(change.flows(next), next, file.nodeOf(change.kind(), change.name()));
        }
        // A pipeline that has left the file keeps running, unless its data is deleted.
        Set<ResourceId> replaced = Stream.concat(
                        declared.stream(), removed.stream().filter(change -> !change.deletesData()))
                .map(ResourceChange::id)
                .collect(Collectors.toSet());
        report(node.api().flowsAffectedBy(next).filter(flow -> !replaced.contains(flow.by())), next, key);
    }

    private ResidencyTable tableWith(List<ResourceChange<?>> declared) {
        ResidencyTable next = node.residencies().table().with(id, file.residency(), parts());
        for (ResourceChange<?> change : declared) {
            if (change.changesResidency()) {
                next = next.with(change.id(), change.residency(), change.kind().residencyParts(change.name()));
            }
        }
        return next;
    }

    private void report(Stream<DataFlow> flows, ResidencyTable table, Tree key) {
        flows.flatMap(flow -> flow.refusal(table).stream())
                .distinct()
                .forEach(reason -> file.problems().add(key, reason));
    }
}
