package meridian.node.application;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.server.Refusal;

/**
 * The applications that are deleted, but can be brought back. They stay in the inventory, and their data stays where it is, with its
 * residency. They have no processes, routes or users.
 */
record DeletedApplications(SystemState state) {
    /** @param file as it was exported before the deletion */
    record Kept(String file, long untilMillis) {}

    JsonRow<Kept> row(String name) {
        return new JsonRow<>(state, "deleted/" + name, Kept.class);
    }

    boolean has(String name) {
        return row(name).get().isPresent();
    }

    List<ApplicationApi.Deleted> all() {
        return row("").below().entrySet().stream()
                .map(each -> new ApplicationApi.Deleted(each.getKey(), each.getValue().untilMillis))
                .toList();
    }

    /** A new application of that name would get the old one's data. */
    void requireNot(String name) {
        Refusal.unless(
                !has(name),
                REFUSED,
                "Application \"%s\" was deleted, and its data is kept. Bring it back with `meridian app undelete %1$s`, or erase it with `meridian app delete %1$s --purge`."
                        .formatted(name));
    }
}
