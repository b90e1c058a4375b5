package meridian.api;

/**
 * The cluster's limit on the number of resources of one kind.
 *
 * @param name of the setting, or a description of a fixed limit
 */
public record Quota(String name, int max, int used) {
    public String exceeded() {
        return "would exceed " + name + " (" + max + ")";
    }
}
