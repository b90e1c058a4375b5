package meridian.cli.canary;

import io.grpc.ServerBuilder;

/** A canary in the command line that starts a server. */
public final class Serves {
    ServerBuilder<?> server() {
        return ServerBuilder.forPort(0);
    }
}
