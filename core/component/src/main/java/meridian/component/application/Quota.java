package meridian.component.application;

import java.util.function.Supplier;
import meridian.command.ApiCall;
import meridian.component.UserApi;

/**
 * The cluster's limit on the number of resources of one type.
 *
 * @param name of the setting, or a description of a fixed limit
 */
public record Quota(String name, int max, int used) {

    /** For a limit that only the nodes know. Only for root. */
    public static ApiCall<Boolean, Quota> call(String component) {
        return new ApiCall<>(component, "quota", Boolean.class, Quota.class);
    }

    public static void serve(UserApi api, ApiCall<Boolean, Quota> call, Supplier<Quota> current) {
        api.read(call, (request, _) -> {
            request.requireRoot("");
            return current.get();
        });
    }
}
