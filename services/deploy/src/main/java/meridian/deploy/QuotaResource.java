package meridian.deploy;

import java.util.Collection;
import java.util.Optional;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.deploy.spec.QuotaKind;
import meridian.run.ApplicationQuota;
import meridian.run.Quotas;

/** Serves {@link QuotaKind}. Those who may read an application can see its quota, and only root can change it. */
record QuotaResource(Quotas quotas) implements Resource<ApplicationQuota, ResourceKind.NoStatus> {
    @Override
    public QuotaKind kind() {
        return QuotaKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() ? Resource.super.denial(user, use, name) : Denials.ofRoot(user);
    }

    @Override
    public Collection<String> names() {
        return quotas.row("").below().keySet();
    }

    @Override
    public Optional<ApplicationQuota> find(String name) {
        return quotas.row(name).get();
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public void apply(Request request, Change<ApplicationQuota> change) {
        quotas.set(change.name(), change.wanted());
    }

    @Override
    public void delete(Request request, String name) {
        quotas.delete(name);
    }
}
