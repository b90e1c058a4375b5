package meridian.deploy;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Map;
import meridian.autoscale.driver.Condition;
import meridian.command.ApiCall;
import meridian.component.GatewayLoad;
import meridian.deploy.state.Release;
import meridian.deploy.state.Run;
import meridian.run.InstanceStatus;
import meridian.run.InstanceUsage;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/** The endpoints for what an application runs. Reading needs {@code read} on the application, and a change {@code write}. */
public final class DeployApi {
    public static final int SECRET_BYTES_MAX = 32 << 10;

    public static final ApiCall<String, Status> STATUS = ApiCall.named(
            "GET applications/{name}/status",
            "Returns an application's release, instances, jobs and secrets.",
            Status.class);
    public static final ApiCall<String, Usage> USAGE = ApiCall.named(
            "GET applications/{name}/usage",
            "Returns the memory and the CPU of an application's instances, and its traffic in the last hour.",
            Usage.class);
    public static final ApiCall<String, ReleaseSummary[]> RELEASES = ApiCall.named(
            "GET applications/{name}/releases",
            "Lists an application's releases, the newest first.",
            ReleaseSummary[].class);
    public static final ApiCall<ReleaseNumber, ReleaseSummary> RELEASE = new ApiCall<>(
            "GET applications/{name}/release",
            "Returns a release, with what it has changed.",
            ReleaseNumber.class,
            ReleaseSummary.class);
    public static final ApiCall<Rollback, Integer> ROLLBACK = new ApiCall<>(
            "POST applications/{name}/rollback",
            "Begins a release with the services and jobs of an earlier one, or rolls back the one in progress. Returns its number.",
            Rollback.class,
            Integer.class);
    public static final ApiCall<Restart, Integer> RESTART = new ApiCall<>(
            "POST applications/{name}/restart",
            "Begins a release that replaces the instances in turn, and returns its number.",
            Restart.class,
            Integer.class);
    public static final ApiCall<Tail, String[]> LOGS = new ApiCall<>(
            "GET applications/{name}/logs",
            "Returns the newest output of an application's instances and runs.",
            Tail.class,
            String[].class);
    public static final ApiCall<NewRun, RunSummary> RUN = new ApiCall<>(
            "POST applications/{name}/job-runs/start",
            "Starts a job, or a command in the environment of a service or a job.",
            NewRun.class,
            RunSummary.class);
    public static final ApiCall<RunFilter, RunSummary[]> RUNS = new ApiCall<>(
            "GET applications/{name}/job-runs",
            "Lists the runs of an application's jobs and commands, the newest first.",
            RunFilter.class,
            RunSummary[].class);
    public static final ApiCall<RunId, Boolean> CANCEL =
            new ApiCall<>("POST applications/{name}/job-runs/cancel", "Stops a run.", RunId.class, Boolean.class);
    public static final ApiCall<String, SecretSummary[]> SECRETS = ApiCall.named(
            "GET applications/{name}/secrets",
            "Lists an application's secrets, without their values.",
            SecretSummary[].class);
    public static final ApiCall<NewSecret, Boolean> SET_SECRET = new ApiCall<>(
            "POST applications/{name}/secrets/set",
            "Sets a secret, and returns whether a release follows that restarts its users.",
            NewSecret.class,
            Boolean.class);
    public static final ApiCall<SecretName, String> SHOW_SECRET = new ApiCall<>(
            "POST applications/{name}/secrets/show",
            "Returns the value of a generated secret, such as a first password.",
            SecretName.class,
            String.class);
    public static final ApiCall<SecretName, Boolean> DELETE_SECRET = new ApiCall<>(
            "POST applications/{name}/secrets/delete",
            "Deletes a secret that nothing uses.",
            SecretName.class,
            Boolean.class);

    public static final ApiCall<VolumeMove, Boolean> MOVE_VOLUME = new ApiCall<>(
            "POST applications/{name}/volumes/move",
            "Begins to move a volume to another node. Its service is stopped meanwhile.",
            VolumeMove.class,
            Boolean.class);
    public static final ApiCall<VolumeId, Boolean> DETACH_VOLUME = new ApiCall<>(
            "POST applications/{name}/volumes/detach",
            "Sets a volume's files aside on their node, so that it can be restored. Its service is stopped until then.",
            VolumeId.class,
            Boolean.class);
    public static final ApiCall<VolumeId, Boolean> DELETE_VOLUME = new ApiCall<>(
            "POST applications/{name}/volumes/delete",
            "Deletes a volume. Its files are kept for `cluster.keep-deleted`. A service that still has it gets an empty one.",
            VolumeId.class,
            Boolean.class);

    public static final ApiCall<VolumeId, Boolean> UNDELETE_VOLUME = new ApiCall<>(
            "POST applications/{name}/volumes/undelete",
            "Gives a volume the files that it had when it was last deleted. Any others that it has are set aside.",
            VolumeId.class,
            Boolean.class);

    public static final ApiCall<String, Boolean> PRUNE_VOLUMES = ApiCall.named(
            "POST applications/{name}/volumes/prune",
            "Erases the files of an application's volumes that were deleted or set aside.",
            Boolean.class);

    private DeployApi() {}

    public enum State {
        /** It has no services and no jobs. */
        EMPTY,
        HEALTHY,
        DEPLOYING,
        /** Instances or runs are failing. */
        DEGRADED,
        /** It was restored from a backup, and has not been started. */
        STOPPED;

        @JsonValue
        public String label() {
            return Kind.written(this);
        }
    }

    /**
     * @param release the newest that has succeeded; 0 for none
     * @param reason for its state
     * @param volumes null from a node of version 1.0.0
     */
    public record Status(
            String name,
            State state,
            String reason,
            int release,
            List<ServiceStatus> services,
            List<JobStatus> jobs,
            @Nullable List<VolumeStatus> volumes) {}

    /**
     * @param service empty if none has it any more
     * @param node empty if it has no files
     * @param usedBytes null if its node has not measured it
     * @param note what a failure would mean, or what is wrong
     */
    public record VolumeStatus(
            String name,
            String service,
            String node,
            @Nullable Long usedBytes,
            @Nullable Long sizeBytes,
            String note) {}

    public record VolumeId(
            String name,
            @JsonPropertyDescription("The volume.") String volume) {}

    public record VolumeMove(
            String name,
            @JsonPropertyDescription("The volume.") String volume,
            @JsonPropertyDescription("Its new node.") String node) {}

    /**
     * @param source its build or its image
     * @param settings null from a node of version 1.0.0
     */
    public record ServiceStatus(
            String name,
            String source,
            List<String> urls,
            List<RegionStatus> regions,
            @Nullable ServiceSettings settings) {}

    /**
     * @param addresses at which the application's other services reach it
     * @param links the resources that it reaches, by their addresses
     * @param variables those of its file. Only users who may change the application get the values
     * @param secrets their names
     */
    public record ServiceSettings(
            List<String> addresses, Map<String, String> links, Map<String, String> variables, List<String> secrets) {}

    /** @param traffic the responses in each step, the oldest first. A gateway loses its part when it restarts */
    public record Usage(
            List<InstanceUsage> instances, long endMillis, long stepMillis, List<GatewayLoad.Responses> traffic) {}

    public record RegionStatus(String region, Condition condition, List<InstanceSummary> instances) {}

    /** @param responses as the gateways have counted them */
    public record InstanceSummary(InstanceStatus status, GatewayLoad.Responses responses) {}

    /** @param nextMillis null without a schedule */
    public record JobStatus(
            String name,
            String schedule,
            String timezone,
            @Nullable Long nextMillis,
            @Nullable RunSummary last) {}

    /**
     * @param sources the build or the image of each service and job
     * @param message what it is waiting for, or its result. That of a single failed release ends with the last output
     * @param differences only for a single release, and for users who may change the application
     */
    public record ReleaseSummary(
            int number,
            long millis,
            String author,
            String cause,
            Release.State state,
            String message,
            Map<String, String> sources,
            List<String> differences) {}

    /** @param startedMillis null if it has not started */
    public record RunSummary(
            String id,
            String job,
            Run.Trigger trigger,
            int release,
            long dueMillis,
            int attempt,
            String node,
            Run.State state,
            @Nullable Long startedMillis,
            @Nullable Long endedMillis,
            @Nullable Integer exitCode,
            String message) {
        static RunSummary of(String job, Run run) {
            return new RunSummary(
                    run.id(job),
                    job,
                    run.trigger(),
                    run.release(),
                    run.dueMillis(),
                    run.attempt(),
                    run.node(),
                    run.state(),
                    run.startedMillis() == 0 ? null : run.startedMillis(),
                    run.state().isActive() ? null : run.changedMillis(),
                    run.exitCode(),
                    run.message());
        }
    }

    /** @param millis when it was last set */
    public record SecretSummary(String application, String name, long millis, String author, List<String> usedBy) {}

    public record ReleaseNumber(
            String name,
            @JsonPropertyDescription("The release.") int number) {}

    public record Rollback(
            String name,

            @JsonPropertyDescription("The release to return to (default: the last one with other services or jobs).")
            @Nullable
            Integer to) {}

    public record Restart(
            String name,

            @JsonPropertyDescription("Only this service (default: all).") @Nullable
            String service) {}

    public record Tail(
            String name,

            @JsonPropertyDescription("Only of this service or job.") @Nullable
            String of,

            @JsonPropertyDescription("Only of this instance or run.") @Nullable
            String process,

            @JsonPropertyDescription("Only from this time on, in milliseconds since 1970.") @Nullable
            Long since,

            @JsonPropertyDescription("At most this many (default: 200).") @Nullable
            Integer lines) {}

    public record NewRun(
            String name,

            @JsonPropertyDescription("The job or the service.")
            String job,

            @JsonPropertyDescription("The program and its arguments (default: the job's).") @Nullable
            List<String> command,

            @JsonPropertyDescription("Default: the job's, or an hour.") @Nullable
            Long timeoutSeconds,

            @JsonPropertyDescription("Whether it waits for a stream, which gets its input and its output.")
            boolean interactive) {}

    public record RunFilter(
            String name,

            @JsonPropertyDescription("Only of this job or service.") @Nullable
            String job) {}

    public record RunId(
            String name,

            @JsonPropertyDescription("Its id, such as report-7.")
            String run) {}

    public record NewSecret(
            String name,

            @JsonPropertyDescription("The name of its variable.")
            String secret,

            String value) {}

    public record SecretName(String name, String secret) {}
}
