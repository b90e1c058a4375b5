package meridian.client.internal;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import meridian.client.Settings;
import org.jspecify.annotations.Nullable;

/** Creates the gRPC channels. */
public final class Channels {
    private static final int PORT_MAX = 65_535;

    private Channels() {}

    /**
     * TLS settings.
     *
     * @param authorities the trusted CAs; empty for the machine's
     * @param certificate the client certificate, with its key; optional
     */
    public record Tls(
            @Nullable File authorities,
            @Nullable File certificate,
            @Nullable File key) {}

    /** Reads {@code host:port,host:port}. */
    public static List<String> addresses(String list) {
        List<String> addresses = new ArrayList<>();
        for (String part : list.split(",", -1)) {
            addresses.add(checked(part.strip(), list));
        }
        return addresses;
    }

    private static String checked(String address, String list) {
        int colon = address.lastIndexOf(':');
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            if (colon > 0 && port > 0 && port <= PORT_MAX) {
                return address;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(errorMessage(address, list), e);
        }
        throw new IllegalArgumentException(errorMessage(address, list));
    }

    private static String errorMessage(String address, String list) {
        return "\"" + address + "\" in \"" + list + "\" is not an address: use host:port, separated by commas";
    }

    public static Endpoint open(
            String address, @Nullable Tls tls, Settings settings, String name, String space, Executor executor) {
        ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///" + address, credentials(tls))
                .executor(executor)
                .userAgent(name)
                .intercept(space.isEmpty() ? List.of() : List.of(Headers.attach("meridian-space", space)))
                .withOption(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.toIntExact(settings.connectLimit().toMillis()))
                .maxInboundMessageSize(settings.messageBytesMax())
                .keepAliveTime(settings.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(settings.pingLimit().toNanos(), TimeUnit.NANOSECONDS)
                // Retry policy is decided here, not by a service config from DNS.
                .disableServiceConfigLookUp()
                .build();
        return new Endpoint(address, channel, settings.rests());
    }

    private static ChannelCredentials credentials(@Nullable Tls tls) {
        if (tls == null) {
            return InsecureChannelCredentials.create();
        }
        try {
            TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
            if (tls.authorities() != null) {
                builder.trustManager(tls.authorities());
            }
            if (tls.certificate() != null && tls.key() != null) {
                builder.keyManager(tls.certificate(), tls.key());
            }
            return builder.build();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the files for TLS cannot be read: " + e.getMessage() + ". Give PEM files that are there.", e);
        }
    }
}
