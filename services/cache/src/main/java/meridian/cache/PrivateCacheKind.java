package meridian.cache;

import java.util.Optional;
import meridian.api.Declaration;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.base.Amount;
import meridian.cache.engine.Eviction;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** The section {@code cache} of an application file, which gives the application a keyspace and channels of its own. */
public final class PrivateCacheKind extends ResourceKind<PrivateCacheKind.Spec, PrivateCacheKind.Status> {
    public static final PrivateCacheKind KIND = new PrivateCacheKind();

    private static final int DEFAULT_MEMORY_DIVISOR = 8;
    private static final long MEMORY_BYTES_MIN = 1 << 20;

    /** It is stored as JSON, with the values as they were written; null stands for the default. */
    public record Spec(@Nullable String memory, @Nullable String eviction) {
        /** @param total the setting {@code cache.memory} */
        long memoryBytes(long total) {
            return memory == null ? total / DEFAULT_MEMORY_DIVISOR : Amount.bytes(memory);
        }

        Eviction evictionOr(Eviction usual) {
            return eviction == null ? usual : Eviction.parse(eviction).orElseThrow();
        }
    }

    /**
     * The figures are those of the responding node's replica.
     *
     * @param ready whether the application's keys have been moved here from the shared cache
     */
    public record Status(boolean ready, long keys, long bytes, long limitBytes) {}

    private PrivateCacheKind() {
        super("caches", "cache", Releases.PERMISSION, Status.class);
    }

    @Override
    public Content content() {
        return Content.SINGLE_DATA;
    }

    @Override
    public String section() {
        return "cache";
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        Optional<String> memory = fields.optional(
                "memory",
                Kinds.BYTES.asWritten(),
                "The memory for its keys and values, which is reserved (default: an eighth of `cache.memory`).");
        fields.check(
                memory.isEmpty() || Amount.bytes(memory.get()) >= MEMORY_BYTES_MIN,
                "memory",
                "memory must be at least 1MiB");
        Optional<Eviction> eviction = fields.optional(
                "eviction",
                Kind.oneOf(Eviction.class),
                "The eviction policy, such as `noeviction` for a job queue (default: `cache.eviction`).");
        return new Spec(memory.orElse(null), eviction.map(Eviction::word).orElse(null));
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Releases.nameProblem(name);
    }

    @Override
    public Optional<String> pending(Status observed) {
        if (observed.ready()) {
            return Optional.empty();
        }
        return Optional.of("The application's keys are being moved into its cache.");
    }
}
