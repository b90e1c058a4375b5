package meridian.deploy;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.api.Request;
import meridian.autoscale.ServicePolicy;
import meridian.autoscale.ServiceTargets;
import meridian.base.NodeId;
import meridian.component.ServiceRoutes;
import meridian.deploy.rollout.ReleaseChange;
import meridian.deploy.spec.Programs;
import meridian.deploy.spec.Service;
import meridian.node.application.ApplicationFile;
import meridian.run.ApplicationQuota;
import meridian.run.GroupName;
import meridian.run.Origin;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.run.ReleaseProcess;
import meridian.run.VolumeName;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.config.InvalidConfigException;
import meridian.store.log.FeatureLevel;

/** Finds the reasons why the cluster cannot run a release, or why its user may not make it. */
record ReleaseChecks(Parts parts, Request request, String application) {
    /**
     * @param checksQuota false while the same file may still change the quota
     * @throws IllegalArgumentException with a line for each problem
     */
    void require(Programs next, boolean checksQuota) {
        Programs current = parts.state().current(application).programs();
        List<String> problems = new ArrayList<>();
        if (!request.user().isUnlimited()) {
            problems.addAll(denials(current, next));
            if (parts.state().hasTooManyOldRuns(application)) {
                problems.add("too many runs of earlier releases are active: see `meridian app runs`, and cancel some");
            }
        }
        next.origins().forEach(origin -> {
            Map<String, Long> required = new TreeMap<>(origin.secrets());
            required.keySet().removeAll(next.generatedSecrets().keySet());
            attempt(problems, () -> parts.secrets().newest(origin.withSecrets(required)));
        });
        ProcessRuntime runtime = parts.runtime();
        for (ReleaseProcess process : next.processes().values()) {
            attempt(problems, () -> runtime.requireNoCredentials(process));
            if (process.spec().needsFinishedUpgrade()
                    && parts.node().group().featureLevel() < FeatureLevel.NEW_PROCESS_KEYS) {
                problems.add(
                        process.service()
                                + " has a key that older nodes would ignore: upgrade all nodes, and run `meridian upgrade finish`");
            }
        }
        next.processes().forEach((name, process) -> {
            if (!process.spec().needs().links().isEmpty()) {
                isolationGap(next.regionsOf(name)).ifPresent(gap -> problems.add(name + " cannot have links: " + gap));
            }
        });
        for (Service service : next.services().values()) {
            attempt(
                    problems,
                    () -> runtime.requireNoCredentials(service.process().withCommand(service.before())));
            if (service.process().spec().health().hasCommand()) {
                isolationGap(service.regions())
                        .ifPresent(gap ->
                                problems.add(service.process().service() + " cannot have a health-command: " + gap));
            }
            if (!service.process().spec().ports().published().isEmpty()) {
                isolationGap(service.regions())
                        .ifPresent(gap -> problems.add(service.process().service() + " cannot publish ports: " + gap));
            }
        }
        problems.addAll(volumeProblems(current, next));
        if (!next.routes().isEmpty()) {
            attempt(problems, () -> checkRoutes(next.routes()));
        }
        Optional<ApplicationQuota> quota =
                checksQuota ? Optional.of(runtime.quotas().of(application)) : Optional.empty();
        Map<String, Map<String, ProcessTemplate>> runs = new TreeMap<>();
        next.jobs()
                .forEach((name, job) -> job.regions()
                        .forEach(region -> runs.computeIfAbsent(region, _ -> new TreeMap<>())
                                .put(new GroupName(application, name).toString(), job.process())));
        problems.addAll(parts.targets().problems(application, ReleaseChange.targets(application, next), runs, quota));
        if (!problems.isEmpty() && next.origins().anyMatch(origin -> origin.image() != null)) {
            isolationNotice(next).ifPresent(problems::add);
        }
        String section = next.services().isEmpty() ? Programs.JOBS : Programs.SERVICES;
        InvalidConfigException.throwIfAny(problems.stream()
                .distinct()
                .map(text -> new InvalidConfigException.Problem(0, section, text))
                .toList());
    }

    private List<String> volumeProblems(Programs current, Programs next) {
        List<String> problems = new ArrayList<>();
        Set<VolumeName> seen = new HashSet<>();
        next.services().forEach((name, service) -> {
            for (VolumeName volume : service.process().volumes().keySet()) {
                if (!seen.add(volume)) {
                    problems.add(
                            "two services have the volume " + volume.name() + ", but only one instance can use it");
                }
                // The services of a release are not stopped in any order.
                current.userOf(volume)
                        .filter(user -> !user.getKey().equals(name))
                        .ifPresent(user -> problems.add(user.getKey() + " has the volume " + volume.name()
                                + ": first apply a file in which no service has it, which keeps its files"));
                if (service.policy().max() > 1) {
                    problems.add(name + " has a volume, so it can have only one instance");
                }
                isolationGap(service.regions()).ifPresent(gap -> problems.add(name + " cannot have a volume: " + gap));
                parts.volumes()
                        .regionOf(volume)
                        .filter(region -> !service.regions().contains(region))
                        .ifPresent(region -> problems.add("the volume " + volume.name() + " is in " + region + ": run "
                                + name + " there, or first use `meridian app volume move`"));
            }
        });
        return problems;
    }

    private static void attempt(List<String> problems, Runnable check) {
        try {
            check.run();
        } catch (Refusal | IllegalArgumentException e) {
            problems.add(Tasks.messageOf(e));
        }
    }

    /** Whatever reaches beyond the application is root's decision: the nodes' files, the gateway's hosts, and the data of others. */
    private List<String> denials(Programs current, Programs next) {
        List<String> denials = new ArrayList<>();
        next.processes().forEach((name, process) -> {
            ReleaseProcess old = current.processes().get(name);
            ProcessSpec.Allowance wanted = sandboxOf(process);
            boolean isGranted =
                    wanted.equals(ProcessSpec.Allowance.DEFAULT) || (old != null && wanted.equals(sandboxOf(old)));
            List<Integer> nodePorts =
                    old == null ? List.of() : old.spec().ports().ofNode();
            if (!nodePorts.containsAll(process.spec().ports().ofNode())) {
                denials.add("Permission denied: adding to the node-ports of " + name + " requires the root role.");
            }
            process.volumes().forEach((volume, mount) -> {
                ProcessSpec.Storage.Mount known =
                        old == null ? null : old.volumes().get(volume);
                if (known == null || !known.path().equals(mount.path()) || known.bytesMax() < mount.bytesMax()) {
                    denials.add("Permission denied: adding, moving or enlarging the volume " + volume.name()
                            + " requires the root role.");
                }
            });
            // Without a network of its own, a process would take these ports of the machine.
            ProcessSpec.Ports ports = process.spec().ports();
            if (ports.hasIncoming()
                    && process.image().isEmpty()
                    && (old == null || !ports.equals(old.spec().ports()))
                    && isolationGap(next.regionsOf(name)).isPresent()) {
                denials.add("Permission denied: without isolation, changing the ports of " + name
                        + " requires the root role.");
            }
            if (!isGranted) {
                denials.add("Permission denied: changing the sandbox of " + name + " requires the root role.");
            }
        });
        // The nodes may hold the images of others.
        repositories(next)
                .filter(repository -> repositories(current).noneMatch(repository::equals))
                .forEach(repository ->
                        denials.add("Permission denied: the new image " + repository + " requires the root role."));
        next.routes().stream()
                .filter(route -> current.routes().stream().noneMatch(old -> old.overlaps(route)))
                .forEach(route ->
                        denials.add("Permission denied: the new " + route.describe() + " requires the root role."));
        Authorizer account = parts.node().access().authorizer(Request.callerOf(ApplicationFile.accountOf(application)));
        List<ServicePolicy> policies =
                current.services().values().stream().map(Service::policy).toList();
        ReleaseChange.targets(application, next).stream()
                .filter(target -> !policies.contains(target.policy()))
                .forEach(target -> ServiceTargets.signalDenial(account, target)
                        .ifPresent(denial -> denials.add(
                                "The application's role cannot read the signals of " + target.name() + ". " + denial)));
        return denials;
    }

    /** Leaves out the limit of CPUs, which every user may change. */
    private static ProcessSpec.Allowance sandboxOf(ReleaseProcess process) {
        return process.spec().limits().sandbox().withCpus(0);
    }

    private static Stream<String> repositories(Programs programs) {
        return programs.origins()
                .flatMap(origin -> Stream.ofNullable(origin.image()))
                .filter(image -> !Origin.isBuilt(image))
                .map(Origin::repositoryOf);
    }

    /** Returns what the nodes that will run the processes do not isolate. */
    Optional<String> isolationNotice(Programs programs) {
        Set<String> regions = new HashSet<>();
        programs.processes().keySet().forEach(name -> regions.addAll(programs.regionsOf(name)));
        return isolationGap(regions)
                .map(gap ->
                        gap + ". Its processes share that machine's network and process table with other applications,"
                                + " and cannot reach its services by name.");
    }

    private Optional<String> isolationGap(Collection<String> regions) {
        Set<NodeId> nodes = parts.node()
                .cluster()
                .nodes(each -> regions.contains(each.site().region()));
        return parts.runtime().isolationGaps().entrySet().stream()
                .filter(each -> nodes.contains(each.getKey()))
                .findFirst()
                .map(each -> each.getKey() + " does not isolate the application (" + each.getValue() + ")");
    }

    private void checkRoutes(List<ServiceRoutes.Route> own) {
        Map<String, List<ServiceRoutes.Route>> others = parts.rollouts().routes();
        others.remove(application);
        List<ServiceRoutes.Route> all =
                new ArrayList<>(others.values().stream().flatMap(List::stream).toList());
        for (ServiceRoutes.Route route : parts.rollouts().qualify(application, own)) {
            others.forEach((other, _) -> Refusal.unless(
                    route.host().isEmpty() || !route.host().equals(defaultHostOf(other)),
                    REFUSED,
                    route.host() + " is the name of the application " + other));
            all.stream().filter(other -> other.overlaps(route)).findFirst().ifPresent(other -> {
                throw new Refusal(REFUSED, "the " + route.describe() + " already leads to " + other.service());
            });
            all.add(route);
        }
        parts.node()
                .services()
                .find(ServiceRoutes.class)
                .orElseThrow(() -> new Refusal(
                        REFUSED, "a gateway with edge.config takes no routes from applications: use edge.key"))
                .check(all);
    }

    /** Returns an empty text if the gateways have no domain. */
    private String defaultHostOf(String other) {
        return parts.rollouts()
                .qualify(other, List.of(new ServiceRoutes.Route("", "", "", null)))
                .getFirst()
                .host();
    }
}
