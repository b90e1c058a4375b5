package meridian.bench.etcd;

import io.grpc.ClientInterceptor;
import meridian.bench.Connections;

/** The access control mode during the measurement. */
public enum Access {
    /** Off, as after the installation. */
    OPEN,
    /** A token is required. */
    CONTROLLED;

    /** The interceptors for calls. All clients send the same token, so one login is enough. */
    ClientInterceptor[] interceptors(Connections connections) {
        return switch (this) {
            case OPEN -> new ClientInterceptor[0];
            case CONTROLLED -> new ClientInterceptor[] {AccessControl.login(connections)};
        };
    }
}
