package meridian.node.access;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.Authorizer;
import meridian.access.ExternalId;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.server.Refusal;

/** Serves {@link UserKind}. Users see themselves, and only root sees and changes all. */
record UserResource(AccessApi access) implements Resource<UserKind.Spec, UserKind.Status> {
    @Override
    public UserKind kind() {
        return UserKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() ? user.viewUser(name).flatMap(_ -> Denials.ofRoot(user)) : AccessApi.changeDenial(user);
    }

    @Override
    public boolean changesWhileFull() {
        return true;
    }

    @Override
    public Collection<String> names() {
        return access.state().users().keySet();
    }

    @Override
    public Optional<UserKind.Spec> find(String name) {
        return access.state().user(name).map(user -> new UserKind.Spec(user.roles(), ""));
    }

    @Override
    public UserKind.Status status(Request request, String name) {
        Optional<Access.User> user = access.state().user(name);
        return new UserKind.Status(
                user.filter(Access.User::hasPassword).isPresent(),
                user.flatMap(Access.User::external).map(ExternalId::provider).orElse(""));
    }

    @Override
    public void check(Request request, Change<UserKind.Spec> change) {
        access.requireLocal(change.name());
        for (String role : change.wanted().roles()) {
            Refusal.unless(access.state().isGrantable(role), REFUSED, "Role \"" + role + "\" does not exist.");
        }
    }

    /** The old password must not get the new roles. Only the caller's own password changes last, since that ends the caller's login. */
    @Override
    public void apply(Request request, Change<UserKind.Spec> change) {
        String name = change.name();
        UserKind.Spec wanted = change.wanted();
        List<String> before = change.current().map(UserKind.Spec::roles).orElse(List.of());
        boolean isCaller = name.equals(request.owner());
        if (change.current().isEmpty()) {
            access.call(request, name, accounts -> accounts.addUser(name, wanted.password()));
        } else if (!isCaller) {
            changePassword(request, name, wanted.password());
        }
        wanted.roles().stream()
                .filter(role -> !before.contains(role))
                .forEach(role -> access.grantRole(request, name, role));
        before.stream()
                .filter(role -> !wanted.roles().contains(role))
                .forEach(role -> access.revokeRole(request, name, role));
        if (isCaller) {
            changePassword(request, name, wanted.password());
        }
    }

    private void changePassword(Request request, String name, String password) {
        if (!password.isEmpty()) {
            request.audited(
                    "Users/password",
                    name,
                    () -> access.call(request, name, accounts -> accounts.changePassword(name, password)));
        }
    }

    @Override
    public void delete(Request request, String name) {
        access.call(request, name, accounts -> accounts.change(new AccessChange.DeleteUser(name)));
    }
}
