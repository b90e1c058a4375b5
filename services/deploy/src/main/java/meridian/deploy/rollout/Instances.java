package meridian.deploy.rollout;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.ServiceTargets;
import meridian.base.Address;
import meridian.cluster.Rpc;
import meridian.component.GatewayLoad;
import meridian.component.NodeContext;
import meridian.run.GroupName;
import meridian.run.InstanceStatus;

/** Observes the instances of services, and the responses that the gateways have counted for them. */
public final class Instances {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ServiceTargets targets;
    private final Rpc<String[], Counted[]> counts;

    record Counted(String address, GatewayLoad.Responses responses) {}

    /** Receives what one gateway has counted for one instance. */
    public interface Counter {
        void add(String service, InstanceStatus instance, String gateway, GatewayLoad.Responses total);
    }

    public Instances(NodeContext node, ServiceTargets targets) {
        this.targets = targets;
        this.counts = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("deploy-responses", String[].class, Counted[].class),
                        addresses -> node.services().find(GatewayLoad.class).stream()
                                .flatMap(gateway -> gateway
                                        .responses(Stream.of(addresses)
                                                .map(Address::parse)
                                                .collect(Collectors.toSet()))
                                        .entrySet()
                                        .stream())
                                .map(each -> new Counted(each.getKey().toString(), each.getValue()))
                                .toArray(Counted[]::new));
    }

    /** Returns the state of each service that has a target, by region. */
    public Map<String, Map<String, ScaleApi.Live>> observe(String application, Collection<String> services) {
        // All controllers are asked before the first response is awaited.
        Map<String, Map<String, CompletableFuture<ScaleApi.Live>>> requested = new LinkedHashMap<>();
        services.forEach(service -> requested.put(service, targets.observe(new GroupName(application, service))));
        Map<String, Map<String, ScaleApi.Live>> pools = new LinkedHashMap<>();
        requested.forEach((service, regions) -> regions.forEach((region, live) ->
                pools.computeIfAbsent(service, _ -> new LinkedHashMap<>()).put(region, live.join())));
        return pools;
    }

    public void count(Map<String, Map<String, ScaleApi.Live>> pools, Counter counter) {
        Map<String, Map.Entry<String, InstanceStatus>> byAddress = new HashMap<>();
        pools.forEach((service, regions) -> regions.values().stream()
                .flatMap(pool -> pool.instances().stream())
                .forEach(instance -> Optional.ofNullable(instance.address())
                        .ifPresent(address -> byAddress.put(address, Map.entry(service, instance)))));
        if (!byAddress.isEmpty()) {
            counts.callAll(byAddress.keySet().toArray(String[]::new), TIMEOUT)
                    .join()
                    .forEach((gateway, all) -> {
                        for (Counted each : all) {
                            Optional.ofNullable(byAddress.get(each.address))
                                    .ifPresent(found -> counter.add(
                                            found.getKey(), found.getValue(), gateway.name(), each.responses));
                        }
                    });
        }
    }
}
