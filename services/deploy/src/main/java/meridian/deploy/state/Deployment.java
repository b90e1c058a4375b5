package meridian.deploy.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says which releases of an application run.
 *
 * @param token increases with each write. It fences the writes of targets by a former leader
 * @param current the newest release that has succeeded; 0 for none
 * @param rollout of the newest release; null once that has succeeded or failed
 * @param secretsChangedBy the user who has changed a secret since the last release began; null if none has
 */
public record Deployment(
        long token,
        int newest,
        int current,
        @Nullable Rollout rollout,
        @Nullable String secretsChangedBy) {
    public static final Deployment NONE = new Deployment(0, 0, 0, null, null);

    public Deployment with(Rollout next) {
        return new Deployment(token, newest, current, next, secretsChangedBy);
    }

    public Deployment withSecretsChangedBy(@Nullable String user) {
        return new Deployment(token, newest, current, rollout, user);
    }

    public Deployment ended(Release.State outcome) {
        return new Deployment(
                token, newest, outcome == Release.State.SUCCEEDED ? newest : current, null, secretsChangedBy);
    }

    /** Returns the numbers of the releases that may have instances. */
    public List<Integer> live() {
        return rollout == null ? List.of(current) : List.of(current, newest);
    }
}
