package meridian.deploy;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import meridian.api.Endpoints;
import meridian.api.Request;
import meridian.base.NodeId;
import meridian.base.Spelling;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.deploy.state.Run;
import meridian.deploy.state.Runs;
import meridian.node.application.Applications;
import meridian.run.InstanceStatus;
import meridian.run.Link;
import meridian.run.ProcessSpec;
import meridian.run.Streams;
import meridian.server.Refusal;

/** Serves {@link StreamApi}. The opening of a stream is audited, and each later call is authorized again. */
record StreamOperations(Parts parts) {
    private static final int PORT_MAX = 65_535;

    void register(Endpoints api) {
        Streams streams = parts.runtime().streams();
        api.write(StreamApi.EXEC, "Applications/exec", (request, wanted) -> {
            String application = entered(request, wanted.name());
            Refusal.unless(!wanted.command().isEmpty(), INVALID, "The command is missing.");
            Streams.Target instance = instanceOf(application, wanted.target());
            return new Endpoints.Write<>(
                    parts.describeCommand(application, instance.id(), wanted.command()),
                    () -> streams.exec(instance, ProcessSpec.words(wanted.command())));
        });
        api.write(StreamApi.ATTACH, "Applications/attach", (request, wanted) -> {
            Streams.Target run = runOf(entered(request, wanted.name()), wanted.run());
            return new Endpoints.Write<>(run.application() + ": " + run.id(), () -> streams.attach(run));
        });
        api.write(StreamApi.CONNECT, "Applications/forward", this::connect);
        api.local(
                StreamApi.READ,
                (request, read) -> streams.read(used(request, read.name()), read.stream(), read.offset()));
        api.local(
                StreamApi.WRITE,
                (request, write) -> streams.write(
                        used(request, write.name()),
                        write.stream(),
                        new Streams.Chunk(write.offset(), write.bytes(), write.last())));
        api.local(StreamApi.CLOSE, (request, close) -> {
            streams.close(used(request, close.name()), close.stream());
            return true;
        });
    }

    private String used(Request request, String application) {
        Parts.requireWrite(request, application);
        parts.node().residencies().requireServable(ResourceType.APPLICATION.id(application));
        return application;
    }

    /** A user with a stream can read the instance's token, so it counts as a deployment. */
    private String entered(Request request, String application) {
        if (!Applications.exists(parts.node(), used(request, application))) {
            throw Refusal.notFound("application", application);
        }
        parts.credentials().noteDeployment(request, application);
        return application;
    }

    private Endpoints.Write<String> connect(Request request, StreamApi.Connect wanted) {
        String application = entered(request, wanted.name());
        Streams streams = parts.runtime().streams();
        if (wanted.port() == null) {
            Refusal.unless(
                    wanted.target().matches(Link.RESOURCE_SYNTAX),
                    INVALID,
                    "Expected SERVICE:PORT, databases.NAME or cache.");
            Link link = Link.of(wanted.target(), wanted.target());
            ResourceId resource = link.leadsToCache()
                    ? ResourceType.PRIVATE_CACHE.id(application)
                    : ResourceType.DATABASE.id(link.database());
            Refusal.unless(
                    Applications.resourcesOf(parts.node(), application).contains(resource),
                    NOT_FOUND,
                    "The application has no " + wanted.target() + ".");
            return new Endpoints.Write<>(
                    application + ": " + wanted.target(), () -> streams.connect(application, link));
        }
        int port = Objects.requireNonNull(wanted.port());
        Refusal.unless(port > 0 && port <= PORT_MAX, INVALID, "The port is out of range.");
        Streams.Target instance = instanceOf(application, wanted.target());
        return new Endpoints.Write<>(
                application + ": " + instance.id() + ":" + port, () -> streams.connect(instance, port));
    }

    /** Returns the instance with this id, or one of the service with this name. A ready one is preferred. */
    private Streams.Target instanceOf(String application, String target) {
        Set<String> services = new TreeSet<>();
        for (int release : parts.deployment(application).live()) {
            services.addAll(parts.state()
                    .release(application, release)
                    .programs()
                    .services()
                    .keySet());
        }
        boolean isService = services.contains(target);
        List<InstanceStatus> found =
                parts.instances().observe(application, isService ? Set.of(target) : services).values().stream()
                        .flatMap(regions -> regions.values().stream())
                        .flatMap(pool -> pool.instances().stream())
                        .filter(each -> isService ? each.pid() != 0 : each.id().equals(target))
                        .sorted(Comparator.comparing(each -> each.phase() != InstanceStatus.Phase.READY))
                        .toList();
        Refusal.unless(
                isService || !found.isEmpty(), NOT_FOUND, Spelling.unknown("service or instance", target, services));
        Refusal.unless(!found.isEmpty(), REFUSED, target + " has no running instance: use `meridian app run -i`.");
        return new Streams.Target(
                application,
                new NodeId(found.getFirst().node()),
                found.getFirst().id());
    }

    private Streams.Target runOf(String application, String id) {
        String job = id.replaceFirst("-\\d+$", "");
        Run run = parts.state().runsOf(application).getOrDefault(job, Runs.NONE).runs().stream()
                .filter(each -> each.id(job).equals(id) && each.hasInput())
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("interactive run", id));
        Refusal.unless(
                run.state().isActive(),
                REFUSED,
                "The run has ended as " + run.state().label() + ": " + run.message() + ".");
        Refusal.unless(run.state() != Run.State.PENDING, UNAVAILABLE, "The run waits for a node.");
        return new Streams.Target(application, new NodeId(run.node()), id);
    }
}
