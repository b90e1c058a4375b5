package meridian.server;

import java.util.function.Supplier;

/** Answers one kind of request. Each request has a thread of its own, which it may keep waiting. */
@FunctionalInterface
public interface AdminHandler {
    AdminResponse answer(AdminRequest question);

    static AdminHandler of(Supplier<AdminResponse> answer) {
        return _ -> answer.get();
    }
}
