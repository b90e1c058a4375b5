package meridian.run;

import java.util.Objects;
import meridian.base.Amount;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** Says what an application may use. It is stored as JSON, with the amounts as they were written; null stands for the default. */
public record ApplicationQuota(
        @Nullable String memory,
        @Nullable Integer instances,
        @Nullable String temporaryFiles,
        @Nullable String builds) {
    public static final ApplicationQuota DEFAULT = new ApplicationQuota(null, null, null, null);

    private static final String TEMPORARY_FILES = "1GiB";
    private static final String BUILDS = "4GiB";

    public static ApplicationQuota read(Fields fields) {
        Kind<String> amount = Kinds.BYTES.asWritten();
        return new ApplicationQuota(
                fields.optional(
                                "memory",
                                amount,
                                "The memory of its instances and runs on each node (default: half of `autoscale.process.memory-max`).")
                        .orElse(null),
                fields.optional(
                                "instances",
                                Kinds.COUNT,
                                "Its instances and runs on each node (default: half of `autoscale.process.instances-max`).")
                        .orElse(null),
                fields.optional(
                                "temporary-files",
                                amount,
                                "What they keep in $TMPDIR, or in their containers, on each node (default: "
                                        + TEMPORARY_FILES + ").")
                        .orElse(null),
                fields.optional("builds", amount, "The size of all its builds (default: " + BUILDS + ").")
                        .orElse(null));
    }

    /** Returns its part of the instances that a node can run. */
    public int instancesOf(int total) {
        return Math.min(total, instances == null ? Math.ceilDiv(total, 2) : instances);
    }

    /** Returns its part of a node's memory for processes. */
    public long memoryOf(long totalBytes) {
        return memory == null ? totalBytes / 2 : Amount.bytes(memory);
    }

    public long temporaryBytes() {
        return Amount.bytes(Objects.requireNonNullElse(temporaryFiles, TEMPORARY_FILES));
    }

    public long buildBytes() {
        return Amount.bytes(Objects.requireNonNullElse(builds, BUILDS));
    }
}
