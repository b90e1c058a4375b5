package meridian.deploy.command;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ServerSocketChannel;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.deploy.StreamApi;
import meridian.run.Link;
import meridian.run.Streams;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Leads a port of this machine to an instance, a database or the cache.",
        footer = {
            "",
            "It listens on 127.0.0.1 until it is interrupted. A database and the cache",
            "need no TLS and no password there, also for other users of this machine.",
            "",
            "Examples:",
            "  meridian app forward shop web:9100",
            "  meridian app forward shop databases.shop --port 15432"
        })
final class ForwardCommand extends ClusterCommand implements Runnable {
    private static final Pattern WITH_PORT = Pattern.compile("(.+):(\\d{1,5})");

    @Parameters(index = "0", paramLabel = "NAME", description = "The application.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "TARGET",
            description = "SERVICE:PORT, INSTANCE:PORT, databases.NAME or cache.")
    private String target = "";

    @Option(names = "--port", paramLabel = "PORT", description = "The local port; 0 for any (default: the target's).")
    private @Nullable Integer port;

    @Override
    public void run() {
        Matcher parts = WITH_PORT.matcher(target);
        StreamApi.Connect wanted = parts.matches()
                ? new StreamApi.Connect(name, parts.group(1), Integer.valueOf(parts.group(2)))
                : new StreamApi.Connect(name, target, null);
        int usual =
                wanted.port() != null ? wanted.port() : Link.of(target, target).port();
        int local = port != null ? port : usual;
        var _ = remote.with(cluster -> {
            // This reports a wrong target at once.
            open(cluster, wanted).close();
            try (ServerSocketChannel server = ServerSocketChannel.open()) {
                server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), local));
                screen.print(Text.printable(
                        "Forwarding 127.0.0.1:" + server.socket().getLocalPort() + " to " + target + "."));
                while (true) {
                    Socket client = server.accept().socket();
                    Tasks.run(() -> serve(client, cluster, wanted));
                }
            } catch (ClosedByInterruptException _) {
                return true;
            } catch (IOException | IllegalArgumentException e) {
                throw new Failure(
                        "Failed to listen on port " + local + ": " + e.getMessage() + ". Choose another with --port.",
                        e);
            }
        });
    }

    private RemoteStream open(ClusterConnection cluster, StreamApi.Connect wanted) {
        return new RemoteStream(cluster, name, StreamApi.CONNECT.send(cluster, wanted));
    }

    private void serve(Socket client, ClusterConnection cluster, StreamApi.Connect wanted) {
        try (client;
                RemoteStream stream = open(cluster, wanted)) {
            client.setTcpNoDelay(true);
            // Until both directions have ended, the client is reset, so that it does not take a part for all.
            client.setSoLinger(true, 0);
            CompletableFuture<?> input = Tasks.run(() -> copyInput(client, stream));
            stream.transferTo(client.getOutputStream());
            client.setSoLinger(false, 0);
            client.shutdownOutput();
            input.join();
        } catch (IOException _) {
            // The client has gone.
        } catch (Failure e) {
            screen.remark("A connection has failed. " + e.getMessage());
        }
    }

    private static void copyInput(Socket client, RemoteStream stream) {
        byte[] buffer = new byte[Streams.CHUNK_BYTES_MAX];
        try {
            InputStream input = client.getInputStream();
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                stream.write(Arrays.copyOf(buffer, count), false);
            }
            stream.write(new byte[0], true);
        } catch (IOException | Failure _) {
            stream.close();
        }
    }
}
