package meridian.command;

import java.util.List;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;

/**
 * The body of an error response of the administration API.
 *
 * @param problems the fields at fault; empty unless the request is invalid
 */
public record ApiError(Refusal.Code code, String message, List<InvalidConfigException.Problem> problems) {
    public ApiError(Refusal.Code code, String message) {
        this(code, message, List.of());
    }

    public static ApiError of(Refusal refusal) {
        return new ApiError(refusal.code(), refusal.getMessage());
    }

    public AdminResponse response() {
        return AdminResponse.json(code.status(), Json.tree(this));
    }
}
