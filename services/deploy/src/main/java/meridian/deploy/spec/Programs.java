package meridian.deploy.spec;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.autoscale.spec.ProcessSpec;
import meridian.component.ServiceRoutes;
import meridian.server.Json;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.YamlTree;

/** The services and the jobs of an application, by name. It is stored as JSON. */
public record Programs(Map<String, Service> services, Map<String, Job> jobs) {
    public static final Programs NONE = new Programs(Map.of(), Map.of());
    public static final String SERVICES = "services";
    public static final String JOBS = "jobs";

    private static final String NAME = "[a-z]([a-z0-9-]{0,18}[a-z0-9])?";
    private static final int PER_SECTION_MAX = 20;

    /** @param regions of those that name none */
    static Programs read(Fields fields, List<String> regions) {
        Programs read = new Programs(
                fields.named(SERVICES, inner -> Service.read(inner, regions), "Processes that keep running, by name."),
                fields.named(
                        JOBS,
                        inner -> Job.read(inner, regions),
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
    public static Programs parse(String application, Map<String, Object> sections, List<String> regions) {
        Programs read = ConfigFile.readUntrusted(YamlTree.write(sections), fields -> read(fields, regions));
        Map<String, Service> services = new LinkedHashMap<>();
        read.services.forEach((name, service) -> {
            JsonNode policy = Json.tree(sections).path(SERVICES).path(name).path("instances");
            Service named = service.named(application, name, YamlTree.write(YamlTree.contentOf(policy)));
            try {
                var _ = named.min();
            } catch (InvalidConfigException e) {
                throw new IllegalArgumentException(
                        SERVICES + "." + name + ".instances: "
                                + e.problems().getFirst().text(),
                        e);
            }
            services.put(name, named);
        });
        Map<String, Job> jobs = new LinkedHashMap<>();
        read.jobs.forEach((name, job) -> jobs.put(name, job.with(Program.named(job.process(), application, name))));
        return new Programs(services, jobs);
    }

    public boolean hasNone() {
        return services.isEmpty() && jobs.isEmpty();
    }

    /** Returns the processes of the services and the jobs, by name. */
    public Map<String, ProcessSpec> processes() {
        Map<String, ProcessSpec> all = new LinkedHashMap<>();
        services.forEach((name, service) -> all.put(name, service.process()));
        jobs.forEach((name, job) -> all.put(name, job.process()));
        return all;
    }

    public Stream<ProcessSpec.Origin> origins() {
        return processes().values().stream().map(Program::originOf);
    }

    /** Returns the regions of a service or a job; none if there is neither. */
    public List<String> regionsOf(String name) {
        return Optional.ofNullable(services.get(name))
                .map(Service::regions)
                .or(() -> Optional.ofNullable(jobs.get(name)).map(Job::regions))
                .orElse(List.of());
    }

    public List<ServiceRoutes.Route> routes() {
        return services.values().stream()
                .flatMap(each -> each.routes().stream())
                .toList();
    }

    public Programs withOrigins(UnaryOperator<ProcessSpec.Origin> change) {
        Map<String, Service> nextServices = new LinkedHashMap<>(services);
        nextServices.replaceAll((_, service) -> service.with(change.apply(service.origin())));
        Map<String, Job> nextJobs = new LinkedHashMap<>(jobs);
        nextJobs.replaceAll((_, job) ->
                job.with(job.process().with(job.process().command(), change.apply(Program.originOf(job.process())))));
        return new Programs(nextServices, nextJobs);
    }

    /**
     * Gives the processes that differ from the current ones the number of a new release. The others stay as they are, so that their
     * instances keep running.
     *
     * @param restarted the names of those that get the number anyway
     */
    public Programs numbered(int release, Programs current, Predicate<String> restarted) {
        Map<String, ProcessSpec> before = current.processes();
        BiFunction<String, ProcessSpec, ProcessSpec> number = (name, process) -> Optional.ofNullable(before.get(name))
                .filter(old -> !restarted.test(name) && numbered(old, 0).equals(numbered(process, 0)))
                .orElse(numbered(process, release));
        Map<String, Service> nextServices = new LinkedHashMap<>(services);
        nextServices.replaceAll(
                (name, service) -> service.with(Program.originOf(number.apply(name, service.process()))));
        Map<String, Job> nextJobs = new LinkedHashMap<>(jobs);
        nextJobs.replaceAll((name, job) -> job.with(number.apply(name, job.process())));
        return new Programs(nextServices, nextJobs);
    }

    private static ProcessSpec numbered(ProcessSpec process, int release) {
        ProcessSpec.Origin origin = Program.originOf(process);
        return process.with(
                process.command(),
                new ProcessSpec.Origin(
                        origin.application(), release, origin.build(), origin.image(), origin.secrets()));
    }
}
