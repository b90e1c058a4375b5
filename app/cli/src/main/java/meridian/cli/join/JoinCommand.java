package meridian.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.cli.ConfigFile;
import meridian.cli.certificate.Certificates;
import meridian.cli.local.Installation;
import meridian.cli.local.NodeFile;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.node.ConfigGuide;
import meridian.node.DataFolder;
import meridian.node.NodeConfig;
import meridian.node.pki.Authority;
import meridian.server.TlsFiles;
import meridian.server.config.Kinds;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Gets a new node's certificate and configuration with a token.",
        footer = {"", "Examples:", "  meridian join TOKEN"})
public final class JoinCommand extends BaseCommand implements Callable<Integer> {
    static final Path CONFIG_DEFAULT = Path.of("/etc/meridian/meridian.yaml");

    @Parameters(paramLabel = "TOKEN", description = "From `meridian member invite`.")
    private String token = "";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The file to write, with the certificates beside it (default: ${DEFAULT-VALUE}).")
    private Path file = CONFIG_DEFAULT;

    private final List<Component<?>> components = Installation.of(context).components();

    @Override
    public Integer call() throws IOException {
        file = file.toAbsolutePath().normalize();
        JoinClient client = new JoinClient(JoinToken.parse(token));
        refuseExistingNode();
        NodeConfig config =
                ConfigFile.parse(file, client.configuration(), components).config();
        DataFolder.requireUnused(config.node().data(), disk);
        TlsFiles tls = config.peer().port().tls().orElseThrow();
        requireFiles(config, tls);

        // Written first, so that a folder without write access does not use up the token.
        KeyPair keys = Authority.newKeys();
        writePrivate(tls.key(), Authority.pem(keys.getPrivate()));
        client.redeem(keys.getPublic())
                .forEach((name, pem) ->
                        disk.replace(file.resolveSibling(name), Bytes.utf8(pem).array()));
        if (disk.exists(file)) {
            writePrivate(Path.of(file + ".old"), disk.read(file));
        }
        // Written last: until then the join can be repeated.
        writePrivate(file, Bytes.utf8(config.text()).array());

        screen.print("Configured " + config.node().id() + " for the cluster "
                + config.cluster().name() + ".");
        screen.remark(
                file.equals(CONFIG_DEFAULT)
                        ? "Start it: chown meridian " + file + " " + tls.key() + " && systemctl start meridian"
                        : "Start it: ./meridian up --config " + file);
        return ExitCode.OK;
    }

    private void refuseExistingNode() {
        if (disk.exists(file)) {
            NodeConfig existing = ConfigFile.read(file, components, disk).config();
            if (!existing.cluster().members().isEmpty()
                    || existing.peer().port().tls().isPresent()) {
                throw new Failure(file + " already configures "
                        + existing.node().id() + " for a cluster. To replace that node, delete the file and its data.");
            }
            DataFolder.requireUnused(existing.node().data(), disk);
        }
    }

    private void requireFiles(NodeConfig config, TlsFiles tls) throws IOException {
        Certificates sent = new Certificates(file.resolveSibling(""), disk);
        List<Path> created = List.of(
                config.node().data(), tls.key(), tls.certificate(), sent.nodesAuthority(), sent.clientsAuthority());
        Stream<Path> encryption = config.encryption().stream()
                .flatMap(keys -> Stream.concat(keys.masterKeys().file().stream(), Stream.of(keys.keyring())));
        List<Path> missing = Stream.concat(
                        encryption, paths(NodeFile.YAML.readTree(config.text()), ConfigGuide.schema(components)))
                .filter(path -> !created.contains(path) && !disk.exists(path))
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            throw new Failure("The configuration needs " + missing
                    + ", which a join does not send. Copy them from another node, and use the same token again.");
        }
    }

    /** The values of the settings that are paths, unless they depend on the node's environment. */
    private Stream<Path> paths(JsonNode setting, JsonNode schema) {
        if (schema.path("$comment").asText().endsWith(Kinds.FILE.expects())) {
            return Stream.of(setting.asText(""))
                    .filter(path -> !path.isEmpty() && !path.contains("${env:"))
                    .map(file::resolveSibling);
        }
        return setting.propertyStream()
                .flatMap(entry -> paths(
                        entry.getValue(),
                        schema.path("properties")
                                .optional(entry.getKey())
                                .orElse(schema.path("additionalProperties"))));
    }

    /** Through an owner-only folder, so that no other user can open the file before its permissions are set. */
    private void writePrivate(Path target, byte[] content) {
        Path staging = target.resolveSibling(".join");
        Path draft = staging.resolve("draft");
        disk.createPrivateFolder(staging);
        disk.replace(draft, content);
        disk.hide(draft);
        disk.rename(draft, target);
        disk.delete(staging);
        disk.forceFolder(target.resolveSibling(""));
    }
}
