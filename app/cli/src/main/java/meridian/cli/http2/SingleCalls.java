package meridian.cli.http2;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.util.function.Supplier;
import meridian.base.Address;

/**
 * A channel for unary calls: one connection per request, all on the caller's thread. Streaming calls and calls without
 * a deadline use gRPC's own transport, which is created lazily.
 */
public final class SingleCalls extends Channel {
    private final Address address;
    private final Supplier<? extends Channel> transport;

    /** @param transport gRPC's own channel to the same address */
    public SingleCalls(Address address, Supplier<? extends Channel> transport) {
        this.address = address;
        this.transport = transport;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return method.getType() == MethodType.UNARY && options.getDeadline() != null
                ? new SingleCall<>(address, method, options.getDeadline())
                : transport.get().newCall(method, options);
    }

    @Override
    public String authority() {
        return address.toString();
    }
}
