package meridian.deploy.spec;

import java.util.Optional;
import meridian.api.Declaration;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.paxos.Content;
import meridian.run.ApplicationQuota;
import meridian.server.config.Fields;

/** The section {@code quota} of an application file. */
public final class QuotaKind extends ResourceKind<ApplicationQuota, ResourceKind.NoStatus> {
    public static final QuotaKind KIND = new QuotaKind();

    private QuotaKind() {
        super("quotas", "quota", Releases.PERMISSION, NoStatus.class);
    }

    @Override
    public Content content() {
        return Content.SINGLE;
    }

    @Override
    public String section() {
        return "quota";
    }

    @Override
    protected ApplicationQuota read(Fields fields, Declaration declaration) {
        return ApplicationQuota.read(fields);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Releases.nameProblem(name);
    }
}
