package meridian.edge;

import java.util.List;
import java.util.function.Consumer;
import meridian.component.ServiceDirectory;
import meridian.edge.balance.EndpointInfo;
import meridian.edge.service.EndpointResolver;

/** Endpoint discovery from the service registry. */
record RegistryResolver(ServiceDirectory directory) implements EndpointResolver {
    @Override
    public EndpointResolver.Watch watch(String name, Consumer<List<EndpointInfo>> listener) {
        Runnable cancel = directory.watch(
                name,
                found -> listener.accept(found.stream()
                        .map(each -> new EndpointInfo(
                                each.address(), Math.min(each.weight(), EndpointInfo.WEIGHT_MAX), each.region()))
                        .toList()));
        return cancel::run;
    }
}
