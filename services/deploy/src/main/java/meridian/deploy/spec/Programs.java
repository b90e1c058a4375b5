package meridian.deploy.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.component.ServiceRoutes;
import meridian.run.Origin;
import meridian.run.ReleaseProcess;
import meridian.run.VolumeName;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Fields;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;

/** The services and the jobs of an application, by name. It is stored as JSON. */
public record Programs(Map<String, Service> services, Map<String, Job> jobs) {
    public static final Programs NONE = new Programs(Map.of(), Map.of());
    public static final String SERVICES = "services";
    public static final String JOBS = "jobs";

    private static final String NAME = "[a-z]([a-z0-9-]{0,18}[a-z0-9])?";
    private static final int PER_SECTION_MAX = 20;

    /** The sections as they were read, before their entries have their names. */
    private record Declared(
            Map<String, BiFunction<String, Tree, Service>> services, Map<String, Function<String, Job>> jobs) {}

    static ObjectNode schema() {
        return Description.of(fields -> read(fields, "", List.of()), "The services and jobs of an application");
    }

    /** @param regions of those that name none */
    private static Declared read(Fields fields, String application, List<String> regions) {
        Declared read = new Declared(
                fields.named(
                        SERVICES,
                        inner -> Service.read(inner, application, regions),
                        "Processes that keep running, by name."),
                fields.named(
                        JOBS,
                        inner -> Job.read(inner, application, regions),
                        "Processes that run on a schedule or on demand, by name."));
        Map.of(SERVICES, read.services.keySet(), JOBS, read.jobs.keySet()).forEach((section, names) -> {
            fields.check(
                    names.size() <= PER_SECTION_MAX,
                    section,
                    section + ": at most " + PER_SECTION_MAX + " are allowed");
            names.forEach(name -> fields.check(
                    name.matches(NAME),
                    section,
                    section + ": " + name + " is not a name of up to 20 lower-case letters, digits and dashes"));
        });
        read.jobs
                .keySet()
                .forEach(name ->
                        fields.check(!read.services.containsKey(name), JOBS, "jobs: " + name + " is also a service"));
        return read;
    }

    /** @throws IllegalArgumentException if the sections are invalid */
    public static Programs parse(String application, Tree sections, List<String> regions) {
        Declared read = ConfigFile.read(sections, fields -> read(fields, application, regions));
        Map<String, Service> services = new LinkedHashMap<>();
        read.services.forEach((name, service) ->
                services.put(name, service.apply(name, sections.get(SERVICES).get(name))));
        Map<String, Job> jobs = new LinkedHashMap<>();
        read.jobs.forEach((name, job) -> jobs.put(name, job.apply(name)));
        Programs programs = new Programs(services, jobs);
        InvalidConfigException.throwIfAny(programs.processes().keySet().stream()
                .flatMap(name -> programs
                        .orderProblem(name)
                        .map(sections.get(services.containsKey(name) ? SERVICES : JOBS)
                                .get(name)
                                .get("after")::problem)
                        .stream())
                .toList());
        return programs;
    }

    /** Returns why a service or a job would wait forever for those in its key {@code after}. */
    private Optional<String> orderProblem(String name) {
        Service own = services.get(name);
        for (String earlier : startedBefore(name)) {
            Service service = services.get(earlier);
            if (service == null) {
                return Optional.of("there is no service " + earlier);
            }
            if (earlier.equals(name)) {
                return Optional.of(name + " would wait for itself");
            }
            if (!service.process().spec().listens() || service.policy().min() == 0) {
                return Optional.of(earlier + " needs a port and at least one instance, so that others can wait for it");
            }
            if (own != null && !own.before().isEmpty() && !service.before().isEmpty()) {
                return Optional.of("the release commands of " + name + " and " + earlier + " both run before " + earlier
                        + " starts: keep only one");
            }
        }
        return Optional.empty();
    }

    /** Returns the services for which a service or a job waits, also through others. */
    public Set<String> startedBefore(String name) {
        Map<String, ReleaseProcess> processes = processes();
        Set<String> found = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(name));
        while (!open.isEmpty()) {
            ReleaseProcess process = processes.get(open.pop());
            if (process != null) {
                process.spec().needs().after().stream().filter(found::add).forEach(open::add);
            }
        }
        return found;
    }

    /** Returns the lengths of the secrets that are generated unless they are set, by name. */
    public Map<String, Integer> generatedSecrets() {
        Map<String, Integer> lengths = new TreeMap<>();
        for (ReleaseProcess process : processes().values()) {
            process.spec().needs().generatedSecrets().forEach((name, length) -> lengths.merge(name, length, Math::max));
        }
        return lengths;
    }

    public boolean hasNone() {
        return services.isEmpty() && jobs.isEmpty();
    }

    /** Returns the processes of the services and the jobs, by name. */
    public Map<String, ReleaseProcess> processes() {
        Map<String, ReleaseProcess> all = new LinkedHashMap<>();
        services.forEach((name, service) -> all.put(name, service.process()));
        jobs.forEach((name, job) -> all.put(name, job.process()));
        return all;
    }

    public Stream<Origin> origins() {
        return processes().values().stream().map(ReleaseProcess::origin);
    }

    /** Returns the regions of a service or a job; none if there is neither. */
    public List<String> regionsOf(String name) {
        return Optional.ofNullable(services.get(name))
                .map(Service::regions)
                .or(() -> Optional.ofNullable(jobs.get(name)).map(Job::regions))
                .orElse(List.of());
    }

    /** Returns the service that has a volume. */
    public Optional<Map.Entry<String, Service>> userOf(VolumeName volume) {
        return services.entrySet().stream()
                .filter(each -> each.getValue().process().volumes().containsKey(volume))
                .findFirst();
    }

    public List<ServiceRoutes.Route> routes() {
        return services.values().stream()
                .flatMap(each -> each.routes().stream())
                .toList();
    }

    /** Moves the services that follow a database to the region of its primary. Such jobs only prefer that. */
    public Programs near(Function<String, Optional<String>> regionOfPrimary) {
        Map<String, Service> nextServices = new LinkedHashMap<>(services);
        nextServices.replaceAll((_, service) -> service.near() == null
                ? service
                : service.in(service.near().ordered(regionOfPrimary).stream()
                        .limit(1)
                        .toList()));
        Map<String, Job> nextJobs = new LinkedHashMap<>(jobs);
        nextJobs.replaceAll(
                (_, job) -> job.near() == null ? job : job.in(job.near().ordered(regionOfPrimary)));
        return new Programs(nextServices, nextJobs);
    }

    /** Moves the services and jobs that cannot run in a region to it. A service with a volume stays, since its files are elsewhere. */
    public Programs movedTo(String region) {
        Map<String, Service> nextServices = new LinkedHashMap<>(services);
        nextServices.replaceAll((name, service) -> possibleRegionsOf(name).contains(region)
                        || !service.process().volumes().isEmpty()
                ? service
                : service.onlyIn(region));
        Map<String, Job> nextJobs = new LinkedHashMap<>(jobs);
        nextJobs.replaceAll((_, job) -> job.regions().contains(region) ? job : job.onlyIn(region));
        return new Programs(nextServices, nextJobs);
    }

    /** Returns the regions in which a service or a job runs, or will run after a failover. */
    public List<String> possibleRegionsOf(String name) {
        Service service = services.get(name);
        return service != null && service.near() != null ? service.near().regions() : regionsOf(name);
    }

    public Programs withOrigins(UnaryOperator<Origin> change) {
        return withProcesses((_, process) -> process.with(change.apply(process.origin())));
    }

    public Programs withProcesses(BiFunction<String, ReleaseProcess, ReleaseProcess> change) {
        Map<String, Service> nextServices = new LinkedHashMap<>(services);
        nextServices.replaceAll((name, service) -> service.with(change.apply(name, service.process())));
        Map<String, Job> nextJobs = new LinkedHashMap<>(jobs);
        nextJobs.replaceAll((name, job) -> job.with(change.apply(name, job.process())));
        return new Programs(nextServices, nextJobs);
    }

    /**
     * Gives the processes that differ from the current ones the number of a new release. The others stay as they are, so that their
     * instances keep running.
     *
     * @param restarted the names of those that get the number anyway
     */
    public Programs numbered(int release, Programs current, Predicate<String> restarted) {
        Map<String, ReleaseProcess> before = current.processes();
        return withProcesses((name, process) -> {
            ReleaseProcess old = before.get(name);
            boolean isUnchanged =
                    old != null && old.equals(numbered(process, old.origin().release()));
            return isUnchanged && !restarted.test(name) ? old : numbered(process, release);
        });
    }

    private static ReleaseProcess numbered(ReleaseProcess process, int release) {
        return process.with(process.origin().withRelease(release));
    }
}
