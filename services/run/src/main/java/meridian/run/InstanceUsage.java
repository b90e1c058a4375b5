package meridian.run;

import org.jspecify.annotations.Nullable;

/**
 * What an instance uses of its node. It is sent as JSON.
 *
 * @param memoryLimitBytes null without a limit of its own
 * @param cpuPercent of one core, since the previous measurement; null for the first
 */
public record InstanceUsage(
        String id,
        long memoryBytes,
        @Nullable Long memoryLimitBytes,
        @Nullable Double cpuPercent) {}
