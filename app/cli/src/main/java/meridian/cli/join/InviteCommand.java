package meridian.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.cli.ConfigFile;
import meridian.cli.certificate.Certificates;
import meridian.cli.local.Installation;
import meridian.cli.local.MemberChanges;
import meridian.command.ClusterCommand;
import meridian.command.DurationConverter;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.component.Component;
import meridian.node.NodeConfig;
import meridian.node.pki.FirstStart;
import meridian.node.pki.JoinToken;
import meridian.node.pki.PkiApi;
import meridian.server.Json;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Prints a token for `meridian join`.",
        footer = {
            "",
            "Until it expires, whoever has the token can join machines, and so read all data.",
            "",
            "A cluster that was not set up by `meridian init` needs ID and --pki. The token then works once, and the command waits for",
            "the new node. Stopping it revokes that token.",
            "",
            "Examples:",
            "  meridian member invite",
            "  meridian member invite --revoke",
            "  meridian member invite n4 --pki pki --hosts 10.0.0.4 --region us --zone us-1"
        })
public final class InviteCommand extends ClusterCommand implements Callable<Integer> {
    private static final int PORT = 2382;

    @Parameters(arity = "0..1", paramLabel = "ID", description = "With --pki: the new node's id.")
    private String id = "";

    @Option(names = "--revoke", description = "Revoke all tokens instead.")
    private boolean revokes;

    @Option(names = "--pki", paramLabel = "DIR", description = "The --data folder of `cert init`.")
    private @Nullable Path pki;

    @Option(
            names = "--template",
            paramLabel = "FILE",
            description = "An existing node's configuration (default: ${DEFAULT-VALUE}).")
    private Path templateFile = SetUpCommand.CONFIG_DEFAULT;

    @Option(
            names = "--hosts",
            paramLabel = "HOST",
            split = ",",
            description = "Its host names and addresses; other nodes use the first (default: its id).")
    private List<String> hosts = List.of();

    @Option(names = "--region", paramLabel = "NAME", description = "Its region (default: the template's).")
    private Optional<String> region = Optional.empty();

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description = "Its zone (default: the template's, or its id if zones are named after nodes).")
    private Optional<String> zone = Optional.empty();

    @Option(
            names = "--address",
            paramLabel = "HOST[:PORT]",
            description = "Where it reaches this command (default: this machine's name, port " + PORT + ").")
    private @Nullable String address;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "The token's lifetime (default: 24h, or 15m with --pki).")
    private @Nullable String ttl;

    private final List<Component<?>> components = Installation.of(context).components();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (pki != null && !id.isEmpty() && !revokes) {
            serveInvitation(Certificates.in(pki, disk), Objects.requireNonNullElse(ttl, "15m"));
        } else if (pki != null
                || !id.isEmpty()
                || !hosts.isEmpty()
                || region.isPresent()
                || zone.isPresent()
                || address != null) {
            throw new Failure(
                    "Give ID and --pki together, or neither. Without them, `meridian join` takes the options for the new node.");
        } else if (revokes) {
            remote.with(PkiApi.REVOKE::send);
            screen.print("Revoked all join tokens.");
        } else {
            Duration life = ttl == null ? FirstStart.TOKEN_LIFE : parse(ttl);
            String token = remote.with(cluster -> PkiApi.INVITE.send(cluster, new PkiApi.NewToken(life.toSeconds())));
            print(JoinToken.parse(token).orElseThrow(), life, screen);
        }
        return ExitCode.OK;
    }

    /** Only the command that joins goes to standard output, so that a script can run it. */
    static void print(JoinToken token, Duration life, Screen screen) {
        screen.remark("To log in from your own computer:");
        screen.remark("meridian login " + token.node() + " --fingerprint=" + token.fingerprint());
        screen.remark("");
        screen.remark("To add a machine within " + Formats.duration(life.toMillis())
                + ", install the package there, and run this with its --region:");
        screen.print("meridian join " + token.text());
    }

    private static Duration parse(String time) {
        return DurationConverter.parse(time)
                .orElseThrow(() -> new Failure("--ttl: '" + time + "' is not a duration such as 15m."));
    }

    private void serveInvitation(Certificates certificates, String time) throws IOException, InterruptedException {
        Duration timeToLive = parse(time);
        Function<PublicKey, byte[]> signer = certificates.nodeSigner(id, hosts);
        Map<String, String> authorities = Stream.of(certificates.nodesAuthority(), certificates.clientsAuthority())
                .collect(Collectors.toMap(file -> String.valueOf(file.getFileName()), this::read));
        NewNode node = newNode(template(certificates));
        List<Member> members = remote.with(session -> new MemberChanges(session, screen).list());
        if (members.stream().anyMatch(member -> member.getName().equals(id))) {
            throw new Failure(id + " is a member already: choose another id, or remove it first.");
        }
        String yaml = node.configuration(members, authorities.keySet());
        ConfigFile checked = ConfigFile.parse(Path.of(id + ".yaml"), yaml, components);
        if (checked.config().cluster().members().stream()
                .anyMatch(member -> member.peer().equals(node.peer()))) {
            throw new Failure("Another member has the address " + node.peer() + ": correct --hosts.");
        }

        Function<PublicKey, JsonNode> admission = key -> {
            ObjectNode issued = Json.object()
                    .put(node.certificateFile(), Bytes.wrap(signer.apply(key)).toUtf8());
            authorities.forEach(issued::put);
            return remote.with(session -> {
                new MemberChanges(session, screen).addIfAbsent(node.peer().toString());
                return issued;
            });
        };
        try (Invitation invitation = new Invitation(ownAddress(), yaml, admission)) {
            screen.remark("Inviting %s to region %s, zone %s. Run this on %s within %s:"
                    .formatted(id, node.region(), node.zone(), node.host(), time));
            screen.print("meridian join " + invitation.token().encode());
            screen.remark("Sent the certificate to "
                    + invitation.serve(timeToLive).getHostAddress() + ". " + id + " joins when it starts.");
        }
    }

    private NodeConfig template(Certificates certificates) {
        NodeConfig template =
                ConfigFile.read(templateFile.toAbsolutePath(), components, disk).config();
        Path trusted = template.peer()
                .port()
                .tls()
                .flatMap(TlsFiles::authorities)
                .orElseThrow(
                        () -> new Failure(templateFile + " has no peer.tls, which nodes on several machines need."));
        // A template that was copied from another machine comes without its CA file.
        if (disk.exists(trusted)
                && !read(trusted).contains(read(certificates.nodesAuthority()).strip())) {
            throw new Failure("The CA in " + pki + " is not in " + trusted + ": correct --pki.");
        }
        return template;
    }

    private NewNode newNode(NodeConfig template) {
        NodeConfig.Self existing = template.node();
        return new NewNode(
                template,
                id,
                hosts.isEmpty() ? id : hosts.getFirst(),
                region.orElse(existing.region()),
                zone.orElse(existing.zone().equals(existing.id().name()) ? id : existing.zone()));
    }

    private Address ownAddress() {
        try {
            return Address.parse(address == null ? InetAddress.getLocalHost().getHostName() : address, PORT);
        } catch (UnknownHostException | IllegalArgumentException e) {
            throw new Failure("Give this machine's --address: " + e.getMessage(), e);
        }
    }

    private String read(Path file) {
        return Bytes.wrap(disk.read(file)).toUtf8();
    }
}
