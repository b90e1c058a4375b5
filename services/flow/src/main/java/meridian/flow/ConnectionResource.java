package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.cluster.JsonRow;
import meridian.pipeline.Connection;
import meridian.server.Refusal;

/** Serves {@link ConnectionKind}. */
record ConnectionResource(FlowState state) implements Resource<ConnectionKind.Spec, ResourceKind.NoStatus> {
    @Override
    public ConnectionKind kind() {
        return ConnectionKind.KIND;
    }

    /** A connection reaches any address, and its driver's properties can name files and classes. */
    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead()
                ? Denials.of(user, Permissions.CONNECTION, Action.WRITE, name)
                        .flatMap(_ -> Resource.super.denial(user, use, name))
                : Denials.ofOwner(user, "changing a connection");
    }

    @Override
    public Collection<String> names() {
        return state.connections().keySet();
    }

    @Override
    public Optional<ConnectionKind.Spec> find(String name) {
        return state.connection(name)
                .get()
                .map(each -> new ConnectionKind.Spec(each.url().toString(), each.header(), ""));
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public void check(Request request, Change<ConnectionKind.Spec> change) {
        var _ = change.wanted().connection();
    }

    @Override
    public void apply(Request request, Change<ConnectionKind.Spec> change) {
        Connection wanted = change.wanted().connection();
        JsonRow<Connection> row = state.connection(change.name());
        boolean keepsSecret = wanted.secret().isEmpty()
                && (wanted.isDatabase() || !wanted.header().isEmpty());
        state.update(txn -> row.put(
                txn,
                row.get(txn)
                        .filter(_ -> keepsSecret)
                        .map(old -> new Connection(wanted.url(), old.secret(), wanted.header()))
                        .orElse(wanted)));
    }

    @Override
    public void delete(Request request, String name) {
        List<String> users = state.all().stream()
                .filter(each -> !state.isStopped(each)
                        && Permissions.connections(each.pipeline()).anyMatch(name::equals))
                .map(FlowState.Deployed::name)
                .toList();
        if (!users.isEmpty()) {
            throw new Refusal(REFUSED, "Connection \"" + name + "\" is used by " + Formats.list(users) + ".");
        }
        state.update(state.connection(name)::delete);
    }
}
