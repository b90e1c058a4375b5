package meridian.node.access;

import static meridian.server.Refusal.Code.INVALID;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.access.AccessChange;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.server.Refusal;

/** Serves {@link RoleKind}. Users see their own roles, and only root sees and changes all. */
record RoleResource(AccessApi access) implements Resource<RoleKind.Spec, ResourceKind.NoStatus> {
    @Override
    public RoleKind kind() {
        return RoleKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() ? user.viewRole(name).flatMap(_ -> Denials.ofRoot(user)) : AccessApi.changeDenial(user);
    }

    @Override
    public boolean changesWhileFull() {
        return true;
    }

    @Override
    public Collection<String> names() {
        return access.state().roles().keySet();
    }

    @Override
    public Optional<RoleKind.Spec> find(String name) {
        return access.state().role(name).map(_ -> new RoleKind.Spec(access.grantsOf(name)));
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public void check(Request request, Change<RoleKind.Spec> change) {
        Set<RoleKind.Grant> before = Set.copyOf(access.grantsOf(change.name()));
        Set<List<?>> names = new HashSet<>();
        for (RoleKind.Grant grant : change.wanted().grants()) {
            if (!before.contains(grant)) {
                var _ = access.requireValid(grant);
            }
            Refusal.unless(
                    names.add(List.of(grant.on(), grant.resource(), grant.prefix(), grant.end())),
                    INVALID,
                    "There are two grants on " + grant.on() + " " + grant.names() + ".");
        }
    }

    @Override
    public void apply(Request request, Change<RoleKind.Spec> change) {
        access.setGrants(
                request,
                change.name(),
                change.current().map(RoleKind.Spec::grants).orElse(List.of()),
                change.wanted().grants());
    }

    @Override
    public void delete(Request request, String name) {
        access.call(request, name, accounts -> accounts.change(new AccessChange.DeleteRole(name)));
    }
}
