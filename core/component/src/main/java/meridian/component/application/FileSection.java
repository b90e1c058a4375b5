package meridian.component.application;

/**
 * A top-level key of an application file.
 *
 * @param noun for one of its resources
 */
public record FileSection(String key, String noun, Content content) {
    public enum Content {
        /** Resources by name, which are deleted only on request. */
        DATA,
        /** Resources by name, which are deleted when they leave the file. */
        STATELESS,
        /** One stateless resource, with the application's name. */
        SINGLE
    }

    /** A resource's id, such as {@code topics/orders}. */
    public String id(String name) {
        return key + "/" + name;
    }
}
