package meridian.api;

import meridian.access.Permission;
import meridian.cluster.ResourceId;
import meridian.server.config.Kind;

/**
 * What an application's role may do with a resource.
 *
 * @param on the kind in {@code role grant --on}
 * @param names those that the permission is for; a {@code *} at the end makes it a prefix
 */
public record ResourceGrant(Permission.Action action, ResourceId resource, String on, String names) {
    /** Creates the grant for a resource whose permissions have the type and the name of its id. */
    public ResourceGrant(Permission.Action action, ResourceId resource) {
        this(action, resource, resource.type().word(), resource.name());
    }

    /** Returns it as an application file has it, such as {@code readwrite topic orders}. */
    @Override
    public String toString() {
        return Kind.written(action).replace("-", "") + " " + on + " " + names;
    }
}
