package meridian.edge;

import java.util.List;
import java.util.function.Consumer;
import meridian.base.Address;
import meridian.component.ServiceDirectory;
import meridian.edge.balance.EndpointInfo;
import meridian.edge.service.EndpointResolver;

/** Endpoint discovery from the service registry. */
record RegistryResolver(ServiceDirectory directory) implements EndpointResolver {
    @Override
    public EndpointResolver.Watch watch(String name, Consumer<List<EndpointInfo>> listener) {
        Address wanted = Address.parse(name, 0);
        Runnable cancel = directory.watch(
                wanted.host(),
                found -> listener.accept(found.stream()
                        .map(each -> new EndpointInfo(
                                wanted.port() == 0
                                        ? each.address()
                                        : new Address(each.address().host(), wanted.port()),
                                Math.min(each.weight(), EndpointInfo.WEIGHT_MAX),
                                each.region()))
                        .toList()));
        return cancel::run;
    }
}
