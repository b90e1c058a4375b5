package meridian.messaging.command;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.messaging.route.MessagingConfig;
import meridian.messaging.route.Subject;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that is a NATS client. */
abstract class ClientCommand extends ClusterCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "Tokens that dots separate.")
    String subject = "";

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description = "The NATS port to use (default: that of the first node that responds).")
    private @Nullable String server;

    abstract void run(NatsClient client) throws IOException;

    @Override
    public final void run() {
        if (!Subject.of(subject).isWellFormed()) {
            throw new Failure("A subject has no spaces and no empty tokens.");
        }
        try (NatsClient client = connect()) {
            run(client);
        } catch (IOException e) {
            throw new Failure("The command failed: " + Text.printable(String.valueOf(e.getMessage())) + ".", e);
        } catch (IllegalArgumentException e) {
            throw new Failure(String.valueOf(e.getMessage()), e);
        }
    }

    private NatsClient connect() throws IOException {
        Optional<SSLSocketFactory> tls = remote.tls()
                .map(files -> TlsFiles.clientSockets(files.authorities(), files.certificate(), files.key()));
        String secret =
                remote.user().map(context.passwords()::own).or(remote::apiToken).orElse("");
        int usual = MessagingConfig.PORTS.usual();
        List<String> errors = new ArrayList<>();
        for (Address node :
                server == null ? remote.listening("messaging", usual) : List.of(Address.parse(server, usual))) {
            try {
                return NatsClient.connect(node, tls, remote.user().orElse(""), secret);
            } catch (SocketException | SocketTimeoutException | EOFException e) {
                errors.add(node + ": " + e.getMessage());
            }
        }
        throw new IOException(String.join("; ", errors));
    }
}
