package meridian.cluster;

import java.util.Set;

/**
 * A kind of resource, which creates the {@link ResourceId}s of its resources. Declare one as a constant, or use that of
 * a {@code ResourceKind}: an architecture rule forbids other uses of the constructor, where a typo would go unnoticed.
 *
 * @param word with which the ids begin. It is stored, so it must never change
 */
public record ResourceType(String word) {
    /** Stands for an application's cache keys, secrets, builds, logs and telemetry. */
    public static final ResourceType APPLICATION = new ResourceType("applications");

    public static final ResourceType BUCKET = new ResourceType("buckets");
    public static final ResourceType CACHE_KEY = new ResourceType("cache");
    public static final ResourceType CONNECTION = new ResourceType("connections");
    public static final ResourceType DATABASE = new ResourceType("databases");

    /** A collector outside the cluster. */
    public static final ResourceType ENDPOINT = new ResourceType("endpoints");

    public static final ResourceType FLINK_CLUSTER = new ResourceType("flink");
    public static final ResourceType MODEL = new ResourceType("models");
    public static final ResourceType PIPELINE = new ResourceType("pipelines");
    public static final ResourceType PRIVATE_CACHE = new ResourceType("caches");
    public static final ResourceType QUEUE = new ResourceType("queues");
    public static final ResourceType SERVICE = new ResourceType("service");
    public static final ResourceType SPACE = new ResourceType("spaces");
    public static final ResourceType SUBJECT = new ResourceType("subject");
    public static final ResourceType TOPIC = new ResourceType("topics");

    /** For what is no resource, and so has no residency. Its name describes it in messages, and has no slash. */
    public static final ResourceType NONE = new ResourceType("");

    /**
     * The types that a {@link ResidencyTable} knows. They are listed here, because one component copies content into the
     * resources of another, which this process may not run.
     */
    public static final Set<ResourceType> WITH_RESIDENCY = Set.of(
            APPLICATION,
            BUCKET,
            CACHE_KEY,
            CONNECTION,
            DATABASE,
            ENDPOINT,
            FLINK_CLUSTER,
            MODEL,
            PIPELINE,
            QUEUE,
            SERVICE,
            SPACE,
            SUBJECT,
            TOPIC);

    /** Returns the id of a resource in the default environment. */
    public ResourceId id(String name) {
        return new ResourceId(ResourceId.DEFAULT_ENVIRONMENT, this, name);
    }

    /** Returns an id that {@link ResourceId#covers covers} all names with this prefix. */
    public ResourceId prefix(String prefix) {
        return id(prefix + ResourceId.ANY);
    }
}
