package meridian.deploy;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import meridian.access.Permission.Action;
import meridian.api.Endpoints;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.base.Spelling;
import meridian.cluster.ResourceType;
import meridian.deploy.build.BuildApi;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Release;
import meridian.deploy.state.Run;
import meridian.node.application.Applications;
import meridian.run.GroupName;
import meridian.run.ProcessSpec;
import meridian.run.ReleaseProcess;
import meridian.run.VolumeName;
import meridian.run.Volumes;
import meridian.server.Refusal;

/** Serves {@link DeployApi} and {@link BuildApi}. */
final class DeployOperations {
    private static final int LOG_LINES = 200;

    private final Parts parts;
    private final DeployState state;
    private final ReleaseResource releases;
    private final StatusReader statuses;
    private final UsageReader usage;

    DeployOperations(Parts parts, ReleaseResource releases, UsageReader usage) {
        this.usage = usage;
        this.parts = parts;
        this.state = parts.state();
        this.releases = releases;
        this.statuses = new StatusReader(parts);
    }

    void register() {
        parts.node().api().serveReleases(releases);
        parts.node().api().serve(new QuotaResource(parts.runtime().quotas()));
        Endpoints api = parts.node().api().forUsersOf(Releases.PERMISSION);
        api.read(
                DeployApi.STATUS,
                (request, name) ->
                        statuses.status(readable(request, name), request.may(Releases.PERMISSION, Action.WRITE, name)));
        api.local(DeployApi.USAGE, (request, name) -> usage.of(readable(request, name)));
        api.read(
                DeployApi.RELEASES,
                (request, name) -> state.releases(readable(request, name)).stream()
                        .map(release -> statuses.summary(name, release))
                        .toArray(DeployApi.ReleaseSummary[]::new));
        api.read(
                DeployApi.RELEASE,
                (request, wanted) -> statuses.details(
                        wanted.name(),
                        state.find(readable(request, wanted.name()), wanted.number())
                                .orElseThrow(() -> Refusal.notFound("release", Integer.toString(wanted.number()))),
                        request.may(Releases.PERMISSION, Action.WRITE, wanted.name())));
        api.audited(
                DeployApi.ROLLBACK,
                (request, wanted) ->
                        releases.rollBack(request, existing(writable(request, wanted.name())), wanted.to()));
        api.audited(
                DeployApi.RESTART,
                (request, wanted) ->
                        releases.restart(request, existing(writable(request, wanted.name())), wanted.service()));
        api.local(DeployApi.LOGS, this::logs);
        registerRuns(api);
        registerUploads(api);
        new StreamOperations(parts).register(api);
        registerVolumes(parts.node().api().forRoot());
    }

    private Endpoints.Write<DeployApi.RunSummary> run(Request request, DeployApi.NewRun wanted) {
        String application = existing(writable(request, wanted.name()));
        parts.credentials().noteDeployment(request, application);
        Optional<Long> seconds = Optional.ofNullable(wanted.timeoutSeconds());
        Refusal.unless(
                seconds.stream().allMatch(each -> each > 0 && each <= Integer.MAX_VALUE),
                INVALID,
                "The timeout is out of range.");
        List<String> command = Objects.requireNonNullElse(wanted.command(), List.of());
        parts.node().residencies().requireServable(ResourceType.APPLICATION.id(application));
        return new Endpoints.Write<>(
                parts.describeCommand(application, wanted.job(), command),
                () -> DeployApi.RunSummary.of(
                        wanted.job(),
                        parts.scheduler()
                                .request(
                                        application,
                                        wanted.job(),
                                        command,
                                        wanted.interactive(),
                                        seconds.map(Duration::ofSeconds))));
    }

    private void registerRuns(Endpoints api) {
        api.write(DeployApi.RUN, "Applications/run", this::run);
        api.read(
                DeployApi.RUNS,
                (request, filter) -> state.runsOf(readable(request, filter.name())).entrySet().stream()
                        .filter(each -> filter.job() == null || each.getKey().equals(filter.job()))
                        .flatMap(each -> each.getValue().runs().reversed().stream()
                                .map(run -> DeployApi.RunSummary.of(each.getKey(), run)))
                        .sorted(Comparator.comparingLong(run -> -run.dueMillis()))
                        .toArray(DeployApi.RunSummary[]::new));
        api.audited(DeployApi.CANCEL, (request, wanted) -> {
            String job = wanted.run().replaceFirst("-\\d+$", "");
            Predicate<Run> isIt = run -> run.id(job).equals(wanted.run());
            state.changeRuns(existing(writable(request, wanted.name())), job, runs -> {
                Refusal.unless(
                        runs.active().stream().anyMatch(isIt),
                        NOT_FOUND,
                        "There is no active run \"" + wanted.run() + "\".");
                return runs.map(run -> isIt.test(run)
                        ? run.cancelled(parts.node().environment().clock().unixMillis(), "a user has cancelled it")
                        : run);
            });
            return true;
        });
    }

    private void registerVolumes(Endpoints api) {
        Volumes volumes = parts.runtime().volumes();
        api.audited(DeployApi.MOVE_VOLUME, (_, wanted) -> {
            volumes.move(new VolumeName(wanted.name(), wanted.volume()), wanted.node());
            return true;
        });
        api.audited(DeployApi.PRUNE_VOLUMES, (_, name) -> {
            volumes.prune(valid(name));
            return true;
        });
        api.audited(DeployApi.DETACH_VOLUME, (_, wanted) -> {
            volumes.detach(new VolumeName(wanted.name(), wanted.volume()));
            return true;
        });
        api.audited(DeployApi.DELETE_VOLUME, (_, wanted) -> {
            volumes.delete(
                    new VolumeName(wanted.name(), wanted.volume()),
                    parts.node().settings().keepDeleted());
            return true;
        });
        api.audited(DeployApi.UNDELETE_VOLUME, (_, wanted) -> {
            volumes.undelete(new VolumeName(wanted.name(), wanted.volume()));
            return true;
        });
    }

    /** Secrets and builds may precede the application. */
    private void registerUploads(Endpoints api) {
        api.read(DeployApi.SECRETS, (request, name) -> {
            request.require(Releases.PERMISSION, Action.READ, name);
            Map<String, ReleaseProcess> processes =
                    state.current(valid(name)).programs().processes();
            return parts.secrets().of(name).entrySet().stream()
                    .map(each -> new DeployApi.SecretSummary(
                            name,
                            each.getKey(),
                            each.getValue().number(),
                            each.getValue().author(),
                            processes.entrySet().stream()
                                    .filter(process -> process.getValue()
                                            .origin()
                                            .secrets()
                                            .containsKey(each.getKey()))
                                    .map(Map.Entry::getKey)
                                    .toList()))
                    .toArray(DeployApi.SecretSummary[]::new);
        });
        api.write(DeployApi.SET_SECRET, "Secrets/set", (request, wanted) -> {
            String name = writable(request, wanted.name());
            String secret = secretNamed(wanted.secret());
            parts.credentials().noteDeployment(request, name);
            return new Endpoints.Write<>(
                    name + ": " + secret, () -> parts.secrets().set(name, secret, wanted.value(), request.owner()));
        });
        api.write(DeployApi.SHOW_SECRET, "Secrets/show", (request, wanted) -> {
            String name = writable(request, wanted.name());
            String secret = secretNamed(wanted.secret());
            return new Endpoints.Write<>(
                    name + ": " + secret, () -> parts.secrets().generatedValue(name, secret));
        });
        api.write(DeployApi.DELETE_SECRET, "Secrets/delete", (request, wanted) -> {
            String name = writable(request, wanted.name());
            String secret = secretNamed(wanted.secret());
            return new Endpoints.Write<>(name + ": " + secret, () -> {
                parts.secrets().delete(name, secret);
                return true;
            });
        });
        api.audited(BuildApi.BEGIN, (request, upload) -> {
            String name = writable(request, upload.name());
            return parts.builds()
                    .begin(upload, Release.buildsOf(state.inUse(name)), Release.buildsOf(state.releases(name)));
        });
        api.local(BuildApi.PART, (request, part) -> {
            var _ = writable(request, part.name());
            parts.builds().put(part);
            return true;
        });
        api.audited(BuildApi.FINISH, (request, upload) -> {
            parts.builds().finish(writable(request, upload.name()), upload.hash());
            return true;
        });
    }

    private static String valid(String application) {
        try {
            return Releases.NAME.parser().apply(application);
        } catch (IllegalArgumentException e) {
            throw new Refusal(INVALID, "The name of an application is " + Releases.NAME.expects() + ".", e);
        }
    }

    private String existing(String application) {
        if (!Applications.exists(parts.node(), application)) {
            throw Refusal.notFound("application", application);
        }
        return application;
    }

    private String readable(Request request, String application) {
        request.require(Releases.PERMISSION, Action.READ, application);
        return existing(application);
    }

    private static String writable(Request request, String application) {
        Parts.requireWrite(request, application);
        return valid(application);
    }

    /** It needs no leader, since logs matter most during an outage. */
    private String[] logs(Request request, DeployApi.Tail tail) {
        String application = readable(request, tail.name());
        String process = Objects.requireNonNullElse(tail.process(), "");
        String of = Objects.requireNonNullElse(tail.of(), "");
        if (!of.isEmpty()) {
            Set<String> known = state.namesWithLogs(application);
            Refusal.unless(known.contains(of), NOT_FOUND, Spelling.unknown("service or job", of, known));
        }
        return parts.runtime()
                .logs()
                .read(
                        new GroupName(application, of),
                        process,
                        Objects.requireNonNullElse(tail.since(), 0L),
                        Objects.requireNonNullElse(tail.lines(), LOG_LINES))
                .toArray(String[]::new);
    }

    private static String secretNamed(String name) {
        return Refusal.unlessValid(
                "name of a secret", () -> ProcessSpec.VARIABLE.parser().apply(name));
    }
}
