package meridian.server;

import java.util.function.Supplier;

/** Handles one kind of request. Each request has its own thread, and may block. */
@FunctionalInterface
public interface AdminHandler {
    AdminResponse respond(AdminRequest question);

    static AdminHandler of(Supplier<AdminResponse> response) {
        return _ -> response.get();
    }
}
