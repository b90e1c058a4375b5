package meridian.node.application;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import meridian.cluster.ResourceId;
import meridian.cluster.Survival;
import meridian.command.ApiCall;
import org.jspecify.annotations.Nullable;

/** The endpoints for application files. They are for root, and for users with a permission on an application. */
public final class ApplicationApi {
    public static final ApiCall<ApiCall.None, Application[]> LIST =
            ApiCall.of("GET applications", "Lists the applications, with their resources.", Application[].class);

    public static final ApiCall<File, Difference[]> DIFF = new ApiCall<>(
            "POST applications/diff", "Compares an application file with the cluster.", File.class, Difference[].class);

    public static final ApiCall<Apply, Started> APPLY = new ApiCall<>(
            "POST applications/apply",
            "Checks an application file, and begins a run that makes the cluster match it.",
            Apply.class,
            Started.class);

    public static final ApiCall<Delete, Started> DELETE = new ApiCall<>(
            "POST applications/{name}/delete",
            "Begins a run that deletes an application. It has succeeded when the application's runs are no longer found.",
            Delete.class,
            Started.class);
    public static final ApiCall<ApiCall.None, Deleted[]> DELETED = ApiCall.of(
            "GET deleted-applications", "Lists the deleted applications that can be brought back.", Deleted[].class);

    public static final ApiCall<String, Started> UNDELETE = ApiCall.named(
            "POST applications/{name}/undelete",
            "Begins a run that brings a deleted application back, with its data and secrets.",
            Started.class);

    public static final ApiCall<String, Account> DEPLOYER = ApiCall.named(
            "POST applications/{name}/deployer",
            "Creates the user whose tokens may deploy an application, unless it exists.",
            Account.class);
    public static final ApiCall<String, Run[]> RUNS = ApiCall.named(
            "GET applications/{name}/runs", "Returns the last runs of `apply`, the newest first.", Run[].class);

    public static final ApiCall<RunId, String> RUN_OUTPUT = new ApiCall<>(
            "GET applications/{name}/run-output",
            "Returns the last output of the process that has made a run of `apply` fail, or an empty text.",
            RunId.class,
            String.class);
    public static final ApiCall<Export, File> EXPORT = new ApiCall<>(
            "GET applications/{name}/file",
            "Writes an application's file from the state of the cluster.",
            Export.class,
            File.class);

    public static final ApiCall<String, Account> ACCOUNT = ApiCall.named(
            "GET applications/{name}/account",
            "Returns an application's user, unless it has permissions that the file does not show.",
            Account.class);

    /** Begins the activity of a run whose node has stopped. */
    static final String INTERRUPTED = "The run was interrupted on ";

    private ApplicationApi() {}

    /**
     * @param resources their ids, such as {@code topics/orders}
     * @param createdMillis tells it from a deleted application of the same name; null until it is stored
     * @param grows whether it began on too few nodes, and is to survive as much as they allow. {@code survive} is then as of its last apply
     */
    public record Application(
            String name,
            String home,
            String survive,
            Set<ResourceId> resources,
            @Nullable Long createdMillis,
            @Nullable Boolean grows) {
        Application(String name, String home, Survival survival, Set<ResourceId> resources, boolean grows) {
            this(
                    name,
                    home,
                    (survival == Survival.NODE ? Survival.NONE : survival).word(),
                    resources,
                    null,
                    grows ? true : null);
        }

        boolean growsWithCluster() {
            return Boolean.TRUE.equals(grows);
        }

        Application createdAt(@Nullable Long millis) {
            return new Application(name, home, survive, resources, millis, grows);
        }

        Application with(Set<ResourceId> others) {
            return new Application(name, home, survive, others, createdMillis, grows);
        }
    }

    public record File(
            @JsonPropertyDescription("The application file, as YAML or JSON.")
            String text) {}

    public record Apply(
            @JsonPropertyDescription("The application file, as YAML or JSON.")
            String text,

            @JsonPropertyDescription("Also delete resources with data that the file no longer has.")
            boolean deleteData,

            @JsonPropertyDescription("Also adopt existing resources whose settings differ from the file.")
            boolean overwrite,

            @JsonPropertyDescription("Ignore the file's placement, for a single development node.")
            boolean dev) {}

    public record Delete(
            String name,

            @JsonPropertyDescription("Keep the resources that hold data. They then belong to no application.")
            boolean keepData,

            @JsonPropertyDescription("Erase it now. Otherwise it can be brought back for `cluster.keep-deleted`.")
            boolean purge) {}

    /** @param untilMillis when it is erased */
    public record Deleted(String name, long untilMillis) {}

    public record RunId(
            String name,
            @JsonPropertyDescription("The id of the run.") String run) {}

    public record Export(
            String name,

            @JsonPropertyDescription("Add the resources that belong to no application.")
            boolean all) {}

    /**
     * One thing that {@code apply} would do.
     *
     * @param values the removed ones begin with a minus, and the added ones with a plus
     */
    public record Difference(Verb verb, ResourceId resource, String label, boolean deletesData, List<String> values) {
        /** Returns it as {@code diff} prints it. */
        public Stream<String> lines() {
            return Stream.concat(
                    Stream.of(verb.word() + " " + label + (deletesData ? " (only with --delete-data)" : "")),
                    values.stream().map(line -> "  " + line));
        }
    }

    public enum Verb {
        ADOPT,
        CREATE,
        UPDATE,
        DELETE;

        /** Returns the word that begins a sentence. */
        public String word() {
            return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
        }
    }

    /** @param steps what each step will have done; empty for one that has nothing to report */
    public record Started(String name, String run, List<String> steps, boolean deletes) {}

    /**
     * @param node where it runs
     * @param done the number of its steps that have succeeded
     * @param activity what the current step is waiting for, or why it has failed; at the end, the result
     */
    public record Run(String id, String node, State state, int done, int steps, String activity) {
        boolean wasInterrupted() {
            return state == State.FAILED && activity.startsWith(INTERRUPTED);
        }

        Run with(State next, int nowDone, String nowActivity) {
            return new Run(id, node, next, nowDone, steps, nowActivity);
        }
    }

    public enum State {
        RUNNING,
        SUCCEEDED,
        FAILED
    }

    /** @param accessControl whether it is on, without which the user is not needed */
    public record Account(String user, boolean accessControl) {}
}
