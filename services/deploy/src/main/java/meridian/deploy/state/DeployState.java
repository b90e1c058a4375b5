package meridian.deploy.state;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.cluster.Table;
import meridian.deploy.spec.Programs;
import meridian.server.Refusal;

/** The rows of releases and runs in the system state. Reads without a transaction are from the local replica. */
public final class DeployState {
    public static final String DEPLOYMENTS = "deployments/";
    public static final String RUNS = "runs/";

    /** Marks the applications that run. A restored cluster lacks these rows, since the original one may still run them. */
    public static final String STARTED = "started/";

    private static final int RELEASES_KEPT = 50;
    private static final Duration RUNS_OF_REMOVED_KEPT = Duration.ofDays(7);
    private static final int REMOVED_WITH_RUNS_KEPT = 20;
    private static final int NAMES_WITH_RUNS_MAX = 100;
    private static final int DIFFERENCES_MAX = 300;

    private final SystemState state;
    private final Clock clock;

    /**
     * What a new release says about itself.
     *
     * @param detail of its cause, such as "to 3"; empty for none
     */
    public record Draft(String author, Cause cause, String detail, List<String> differences, String sections) {}

    public DeployState(SystemState state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    public JsonRow<Deployment> deployment(String application) {
        return new JsonRow<>(state, DEPLOYMENTS + application, Deployment.class);
    }

    public Map<String, Deployment> deployments() {
        return deployment("").below();
    }

    private JsonRow<Boolean> started(String application) {
        return new JsonRow<>(state, STARTED + application, Boolean.class);
    }

    public boolean isStarted(String application) {
        return started(application).get().isPresent();
    }

    private JsonRow<Release> row(String application, String number) {
        return new JsonRow<>(state, "releases/" + application + "/" + number, Release.class);
    }

    private JsonRow<Release> row(String application, int number) {
        return row(application, "%010d".formatted(number));
    }

    public Optional<Release> find(String application, int number) {
        return row(application, number).get();
    }

    /** Returns {@link Release#NONE} for 0, and for a release that has just been deleted. */
    public Release release(String application, int number) {
        return find(application, number).orElse(Release.NONE);
    }

    public Release current(String application) {
        return release(
                application,
                deployment(application).get().orElse(Deployment.NONE).current());
    }

    /** Returns the newest first. */
    public List<Release> releases(String application) {
        return List.copyOf(row(application, "").below().values()).reversed();
    }

    /** Returns the releases that instances or runs may use. */
    public List<Release> inUse(String application) {
        return Stream.concat(
                        deployment(application).get().stream().flatMap(each -> each.live().stream()),
                        runsOf(application).values().stream()
                                .flatMap(runs -> runs.active().stream())
                                .map(Run::release))
                .distinct()
                .map(number -> release(application, number))
                .toList();
    }

    public JsonRow<Runs> runs(String application, String job) {
        return new JsonRow<>(state, RUNS + application + "/" + job, Runs.class);
    }

    /** Returns them by job or service. */
    public Map<String, Runs> runsOf(String application) {
        return runs(application, "").below();
    }

    /** Returns the services and jobs that have a log: those of the current and the newest release, and all that have runs. */
    public Set<String> namesWithLogs(String application) {
        Set<String> names = new TreeSet<>(runsOf(application).keySet());
        deployment(application)
                .get()
                .ifPresent(deployment -> Stream.of(deployment.current(), deployment.newest())
                        .forEach(number -> names.addAll(release(application, number)
                                .programs()
                                .processes()
                                .keySet())));
        return names;
    }

    /** Changes the runs of a job atomically, and returns them. */
    public Runs changeRuns(String application, String job, UnaryOperator<Runs> change) {
        return state.transact(txn -> {
            Runs before = runs(application, job).get(txn).orElse(Runs.NONE);
            Runs after = change.apply(before);
            if (!after.equals(before)) {
                // The read also makes the transaction fail if the application is being deleted.
                Refusal.unless(
                        started(application).get(txn).isPresent(),
                        REFUSED,
                        "Application \"" + application + "\" is not running.");
                runs(application, job).put(txn, after);
            }
            return after;
        });
    }

    /** Writes a deployment with the next token. The time is its minimum, so that the tokens of an application that is created again still increase. */
    public Deployment put(Table.Txn txn, String application, Deployment next) {
        Deployment saved = new Deployment(
                Math.max(next.token() + 1, clock.unixMillis()),
                next.newest(),
                next.current(),
                next.rollout(),
                next.secretsChangedBy());
        deployment(application).put(txn, saved);
        return saved;
    }

    /** Changes a deployment, unless another node has done so since it was read. */
    public void replace(String application, Deployment seen, Function<Table.Txn, Deployment> change) {
        state.update(txn -> {
            if (deployment(application).get(txn).equals(Optional.of(seen))) {
                put(txn, application, change.apply(txn));
            }
        });
    }

    /** Records the outcome of the newest release, and returns the deployment that must be written with it. */
    public Deployment end(
            Table.Txn txn, String application, Deployment deployment, Release.State outcome, String message) {
        JsonRow<Release> row = row(application, deployment.newest());
        Rollout rollout = deployment.rollout();
        FailedProcess process = rollout == null ? null : rollout.failedProcess();
        row.get(txn).ifPresent(release -> row.put(txn, release.ended(outcome, message, process)));
        return deployment.ended(outcome);
    }

    /**
     * Creates the next release, which succeeds at once if it changes no service.
     *
     * @param seen what the draft is based on
     * @param numbering returns the services and jobs for the number of the release and the current ones
     * @return its number; nothing if the deployment has changed meanwhile, or a rollout is in progress
     */
    public OptionalInt begin(
            String application, Deployment seen, Draft draft, BiFunction<Integer, Programs, Programs> numbering) {
        return state.transact(txn -> {
            Deployment before = deployment(application).get(txn).orElse(Deployment.NONE);
            boolean isStarted = started(application).get(txn).isPresent();
            if (!before.equals(seen) || (before.rollout() != null && isStarted)) {
                return OptionalInt.empty();
            }
            if (before.rollout() != null) {
                var _ = end(txn, application, before, Release.State.FAILED, "The backup was taken during its rollout.");
            }
            int number = before.newest() + 1;
            Programs current = row(application, before.current())
                    .get(txn)
                    .orElse(Release.NONE)
                    .programs();
            // After a restore nothing runs, so every process counts as changed.
            Programs programs = numbering.apply(number, isStarted ? current : Programs.NONE);
            boolean isImmediate = programs.services().equals(current.services());
            List<String> differences = draft.differences.size() <= DIFFERENCES_MAX
                    ? draft.differences
                    : Stream.concat(draft.differences.stream().limit(DIFFERENCES_MAX), Stream.of("…"))
                            .toList();
            row(application, number)
                    .put(
                            txn,
                            new Release(
                                    number,
                                    clock.unixMillis(),
                                    draft.author,
                                    draft.cause.describe(draft.detail),
                                    differences,
                                    draft.sections,
                                    programs,
                                    isImmediate ? Release.State.SUCCEEDED : Release.State.DEPLOYING,
                                    "",
                                    null));
            Rollout rollout =
                    Rollout.at(draft.cause.runsReleaseCommands() ? Rollout.Stage.COMMANDS : Rollout.Stage.CANARY);
            put(
                    txn,
                    application,
                    new Deployment(
                            before.token(),
                            number,
                            isImmediate ? number : before.current(),
                            isImmediate ? null : rollout,
                            null));
            started(application).put(txn, true);
            return OptionalInt.of(number);
        });
    }

    /** Deletes old releases, and the runs of jobs and services that are gone. */
    public void prune(String application, Deployment deployment) {
        Set<Integer> used = inUse(application).stream().map(Release::number).collect(Collectors.toSet());
        releases(application).stream()
                .map(Release::number)
                .filter(number -> number <= deployment.newest() - RELEASES_KEPT && !used.contains(number))
                .forEach(number -> state.update(row(application, number)::delete));
        Set<String> names = Stream.of(deployment.current(), deployment.newest())
                .flatMap(number -> release(application, number).programs().processes().keySet().stream())
                .collect(Collectors.toSet());
        Map<String, Runs> removed = new HashMap<>(runsOf(application));
        removed.keySet().removeAll(names);
        removed.values().removeIf(runs -> !runs.active().isEmpty());
        List<Map.Entry<String, Runs>> newestFirst = removed.entrySet().stream()
                .sorted(Comparator.comparingLong(each -> -each.getValue().changedMillis()))
                .toList();
        long expired = clock.unixMillis() - RUNS_OF_REMOVED_KEPT.toMillis();
        for (int i = 0; i < newestFirst.size(); i++) {
            JsonRow<Runs> row = runs(application, newestFirst.get(i).getKey());
            Runs seen = newestFirst.get(i).getValue();
            if (i >= REMOVED_WITH_RUNS_KEPT || seen.changedMillis() < expired) {
                state.update(txn -> {
                    if (deployment(application).get(txn).equals(Optional.of(deployment))
                            && row.get(txn).equals(Optional.of(seen))) {
                        row.delete(txn);
                    }
                });
            }
        }
    }

    /** An active run keeps its release and its job's row from being deleted, so their number needs a limit too. */
    public boolean hasTooManyOldRuns(String application) {
        return runsOf(application).size() > NAMES_WITH_RUNS_MAX
                || inUse(application).size() > RELEASES_KEPT;
    }

    /** Makes the nodes stop an application's runs, and start no further ones. Returns its fencing token. */
    public long stop(String application) {
        return state.transact(txn -> {
            Deployment before = deployment(application).get(txn).orElse(Deployment.NONE);
            started(application).delete(txn);
            txn.delete(KeyRange.prefix(Bytes.utf8(RUNS + application + "/")));
            return put(txn, application, new Deployment(before.token(), before.newest(), 0, null, null))
                    .token();
        });
    }

    public void delete(String application) {
        state.update(txn -> {
            txn.delete(KeyRange.prefix(Bytes.utf8("releases/" + application + "/")));
            deployment(application).delete(txn);
        });
    }
}
