package meridian.edge.socket;

import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.util.List;
import meridian.base.Address;
import meridian.server.PrivateNetwork;
import meridian.server.Tasks;

/** Resolves the names of origins, and the addresses of instances in the {@link PrivateNetwork}. */
final class OriginResolver extends AddressResolverGroup<InetSocketAddress> {
    private final AddressResolverGroup<InetSocketAddress> names;
    private final PrivateNetwork network;
    private final PrivateNetwork.Protocol protocol;

    OriginResolver(
            AddressResolverGroup<InetSocketAddress> names, PrivateNetwork network, PrivateNetwork.Protocol protocol) {
        this.names = names;
        this.network = network;
        this.protocol = protocol;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new AbstractAddressResolver<>(loop, InetSocketAddress.class) {
            @Override
            protected boolean doIsResolved(InetSocketAddress address) {
                return !address.isUnresolved() && !PrivateNetwork.covers(address.getHostString());
            }

            @Override
            protected void doResolve(InetSocketAddress address, Promise<InetSocketAddress> promise) {
                if (!PrivateNetwork.covers(address.getHostString())) {
                    names.getResolver(loop).resolve(address, promise);
                    return;
                }
                network.open(new Address(address.getHostString(), address.getPort()), protocol)
                        .whenComplete((found, failure) -> {
                            if (failure == null) {
                                promise.trySuccess(found);
                            } else {
                                promise.tryFailure(Tasks.unwrap(failure));
                            }
                        });
            }

            @Override
            protected void doResolveAll(InetSocketAddress address, Promise<List<InetSocketAddress>> promise) {
                throw new UnsupportedOperationException("a bootstrap needs only one address");
            }
        };
    }
}
