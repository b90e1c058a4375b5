package meridian.registry.write;

import java.util.List;
import meridian.access.Permission.Action;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.UserEvent;

/** Appends an event, and deletes the oldest beyond a limit. Its name needs the permission that a service of that name would. */
public record FireEvent(UserEvent event) implements Command {
    /** Consul's agents keep as many. */
    private static final int EVENTS_MAX = 256;

    @Override
    public void apply(Edit edit) {
        edit.permissions().require(Permissions.SERVICE, Action.WRITE, event.name());
        List<UserEvent> kept = edit.catalog()
                .rows(UserEvent.class, Keyspace.EVENT.key(event.datacenter()))
                .toList();
        if (kept.size() >= EVENTS_MAX) {
            edit.delete(kept.getFirst().primaryKey());
        }
        edit.put(event.numbered(kept.isEmpty() ? 1 : kept.getLast().number() + 1));
    }
}
