package meridian.client.registry;

import java.util.List;
import java.util.Map;

/**
 * An instance of a service.
 *
 * @param region when registering, empty for the client's own
 * @param weight its relative share of requests
 */
public record ServiceInstance(
        String service, String host, int port, String region, List<String> tags, Map<String, String> meta, int weight) {
    public ServiceInstance {
        tags = List.copyOf(tags);
        meta = Map.copyOf(meta);
    }

    public static ServiceInstance of(String service, String host, int port) {
        return new ServiceInstance(service, host, port, "", List.of(), Map.of(), 1);
    }

    public ServiceInstance inRegion(String name) {
        return new ServiceInstance(service, host, port, name, tags, meta, weight);
    }

    public ServiceInstance withTags(String... all) {
        return new ServiceInstance(service, host, port, region, List.of(all), meta, weight);
    }

    public ServiceInstance withMeta(Map<String, String> all) {
        return new ServiceInstance(service, host, port, region, tags, all, weight);
    }

    public ServiceInstance withWeight(int share) {
        return new ServiceInstance(service, host, port, region, tags, meta, share);
    }
}
