package meridian.component;

import java.util.OptionalLong;

/** The streaming pipelines, for autoscaling. It checks no permissions. Methods block, and throw {@link meridian.server.Refusal}. */
public interface Pipelines {
    /** Fails unless the pipeline is running or starting. */
    Utilization utilization(String pipeline);

    /** Restarts it from a checkpoint, unless its revision has changed. */
    void rescale(String pipeline, long revision, int parallelism);

    /**
     * @param busyPercent of its busiest source or sink; empty until it has warmed up
     * @param rate records per second that it reads
     * @param lag records that wait in its topics
     */
    record Utilization(
            long revision, int parallelism, boolean running, OptionalLong busyPercent, long rate, long lag) {}
}
