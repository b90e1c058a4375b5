package meridian.registry.lookup;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Randomness;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.component.ServiceDirectory;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.PreparedQuery;
import meridian.registry.catalog.ServiceEntry;
import meridian.registry.catalog.Snapshot;
import meridian.registry.catalog.Stored;
import meridian.registry.replica.Replica;

/** Finds the instances of services and of prepared queries in this node's replica. It checks no permissions. */
public final class Lookups {
    private static final int CACHED_INSTANCES_MAX = 50_000;

    /** The longest name of a query, and so of a template's prefix. */
    public static final int NAME_MAX = 255;

    private final Replica replica;
    private final Topology topology;
    private final Randomness randomness;
    private final Jobs jobs;
    private final Cache<Bytes, Service> services = Caffeine.newBuilder()
            .maximumWeight(CACHED_INSTANCES_MAX)
            .<Bytes, Service>weigher((_, service) -> 1 + service.all.size())
            .executor(Runnable::run)
            .build();

    /** A service in one datacenter. */
    public record Service(long index, List<ServiceEntry> all, List<ServiceEntry> healthy) {}

    /** @param failovers the number of other datacenters that were tried */
    public record QueryResult(String datacenter, int failovers, List<ServiceEntry> entries) {}

    public Lookups(Replica replica, Topology topology, Randomness randomness, Jobs jobs) {
        this.replica = replica;
        this.topology = topology;
        this.randomness = randomness;
        this.jobs = jobs;
    }

    public Service service(String name, String datacenter) {
        Snapshot snapshot = replica.snapshot();
        Bytes key = Instance.serviceKey(name, datacenter);
        long index = snapshot.indexOf(key);
        Service service = services.getIfPresent(key);
        if (service == null || service.index != index) {
            List<ServiceEntry> all = snapshot.catalog().entries(key).toList();
            service = new Service(
                    index, all, all.stream().filter(ServiceEntry::isHealthy).toList());
            services.put(key, service);
        }
        return service;
    }

    /** By ID, by name, or as the template with the longest prefix of the name. */
    public Optional<Stored<PreparedQuery>> query(String idOrName) {
        Catalog catalog = replica.catalog();
        String name = Keyspace.fold(idOrName);
        return catalog.get(PreparedQuery.class, Keyspace.QUERY.key(name))
                .filter(query -> !query.row().template())
                .or(() -> IntStream.iterate(
                                Math.min(name.length(), NAME_MAX), length -> length >= 0, length -> length - 1)
                        .boxed()
                        .flatMap(length -> catalog.scan(
                                        PreparedQuery.class, Keyspace.BY_NAME.key(name.substring(0, length)))
                                .filter(query -> query.row().template() || length == name.length()))
                        .findFirst())
                .map(query -> query.with(query.row().render(name)));
    }

    /** @param near a node to sort by, or empty for a random order */
    public QueryResult execute(PreparedQuery query, String datacenter, String near) {
        List<String> candidates = Stream.concat(
                        topology.regionsNear(datacenter).stream()
                                .limit(1L + query.failover().nearest()),
                        query.failover().datacenters().stream().flatMap(name -> topology.region(name).stream()))
                .distinct()
                .toList();
        for (int i = 0; i < candidates.size(); i++) {
            List<ServiceEntry> found = service(query.service(), candidates.get(i)).all.stream()
                    .filter(entry -> entry.matches(query.selection()))
                    .toList();
            if (!found.isEmpty()) {
                Stream<ServiceEntry> entries = rotated(found);
                return new QueryResult(
                        candidates.get(i),
                        i,
                        (near.isEmpty()
                                        ? entries
                                        : entries.sorted(Comparator.comparing(
                                                entry -> entry.node().row().ref(), topology.byDistanceFrom(near))))
                                .toList());
            }
        }
        return new QueryResult(datacenter, candidates.size() - 1, List.of());
    }

    /** Begins at a random entry, with a chance in proportion to its weight, since most clients use the first. */
    public Stream<ServiceEntry> rotated(List<ServiceEntry> entries) {
        double point = randomness.nextDouble()
                * entries.stream().mapToLong(ServiceEntry::weight).sum();
        int first = 0;
        while (first < entries.size() - 1 && point >= entries.get(first).weight()) {
            point -= entries.get(first++).weight();
        }
        return Stream.concat(entries.subList(first, entries.size()).stream(), entries.subList(0, first).stream());
    }

    /** See {@link ServiceDirectory#watch}. */
    public Runnable watch(String service, Consumer<List<ServiceDirectory.Endpoint>> listener) {
        Bytes key = Instance.serviceKey(service);
        Job job = jobs.every(
                "notify",
                Duration.ofHours(1),
                () -> listener.accept(endpoints(replica.at(0).get().catalog(), key)));
        Runnable unwatch = replica.onChange(change -> {
            if (change.affects(key)) {
                job.trigger();
            }
        });
        job.trigger();
        return () -> {
            unwatch.run();
            job.cancel();
        };
    }

    /** For a process that is registered twice, the node's own entry decides: a rollout relies on its health check. */
    private static List<ServiceDirectory.Endpoint> endpoints(Catalog catalog, Bytes service) {
        Set<List<?>> managed = catalog.rows(Instance.class, service)
                .filter(Instance::builtIn)
                .map(each -> List.of(each.ref().node(), each.port()))
                .collect(Collectors.toSet());
        return catalog.scan(Instance.class, service)
                .filter(each -> each.row().builtIn()
                        || !managed.contains(
                                List.of(each.row().ref().node(), each.row().port())))
                .map(catalog::entry)
                .filter(entry -> entry.isHealthy() && entry.instance().row().port() > 0)
                .map(entry -> new ServiceDirectory.Endpoint(
                        new Address(entry.address(), entry.instance().row().port()),
                        entry.node().row().ref().datacenter(),
                        entry.weight()))
                .toList();
    }
}
