package meridian.run;

import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;

/** Stores the quotas of applications, which a {@link ProcessRuntime} enforces. */
public record Quotas(SystemState state) {
    public static final String PREFIX = "quotas/";

    public JsonRow<ApplicationQuota> row(String application) {
        return new JsonRow<>(state, PREFIX + application, ApplicationQuota.class);
    }

    public void set(String application, ApplicationQuota quota) {
        state.update(txn -> row(application).put(txn, quota));
    }

    public void delete(String application) {
        state.update(row(application)::delete);
    }

    public ApplicationQuota of(String application) {
        return row(application).get().orElse(ApplicationQuota.DEFAULT);
    }
}
