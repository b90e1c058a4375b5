package meridian.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.cli.ConfigFile;
import meridian.cli.certificate.Certificates;
import meridian.cli.certificate.ClusterAuthority;
import meridian.command.ApiClient;
import meridian.command.Failure;
import meridian.command.Waiting;
import meridian.component.Production;
import meridian.node.ConfigGuide;
import meridian.node.DataFolder;
import meridian.node.NodeConfig;
import meridian.node.pki.Authority;
import meridian.node.pki.JoinToken;
import meridian.node.pki.KeyFolder;
import meridian.node.pki.PkiApi;
import meridian.server.TlsFiles;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Makes this machine a node of a cluster, and starts it.",
        footer = {
            "",
            "It needs no terminal, and waits for a cluster that cannot be reached yet. It is a preview, except with the token of",
            "`member invite --pki`, which takes only --config.",
            "",
            "Examples:",
            "  meridian join TOKEN --region us"
        })
public final class JoinCommand extends SetUpCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int TOKEN_BYTES_MAX = 1024;

    @Parameters(
            paramLabel = "TOKEN",
            description = "From `meridian init` or `member invite`; - reads it from standard input.")
    private String token = "";

    @Override
    void setUp() throws IOException {
        if (token.equals("-")) {
            token = context.passwords().secret("Token: ", TOKEN_BYTES_MAX).strip();
        }
        Optional<JoinToken> parsed = JoinToken.parse(token);
        if (parsed.isPresent()) {
            join(parsed.get());
        } else {
            acceptInvitation(new JoinClient(InvitationToken.parse(token)));
        }
    }

    private void join(JoinToken given) {
        Tree own = ownSettings();
        ApiClient cluster =
                Waiting.poll(() -> ClusterAuthority.fetch(given.node()), screen).clientIf(given.fingerprint());
        String settings =
                Waiting.poll(() -> PkiApi.SETTINGS.send(cluster, new PkiApi.Secret(given.secret()), TIMEOUT), screen);
        NodeConfig config = configure(
                own.withDefaults(sharedSettings(
                                YamlText.parse(settings), ThisMachine.address(Optional.of(given.node()))))
                        .object(),
                Optional.of(given.node()));
        Production production = config.production().orElseThrow();
        requireFiles(
                config,
                path -> path.startsWith(production.keys())
                        || path.equals(config.node().data()));
        removePreviousNode(config);

        KeyPair nodeKeys = Authority.newKeys();
        KeyPair rootKeys = Authority.newKeys();
        PkiApi.Joiner joiner = new PkiApi.Joiner(
                given.secret(),
                config.node().id().name(),
                config.peerAddress().toString(),
                KeyFolder.namesOf(config.node().id(), production),
                Bytes.wrap(nodeKeys.getPublic().getEncoded()),
                Bytes.wrap(rootKeys.getPublic().getEncoded()));
        install(
                config,
                Waiting.poll(() -> PkiApi.JOIN.send(cluster, joiner, TIMEOUT), screen)
                        .files(),
                nodeKeys,
                rootKeys);

        if (service.isPresent()) {
            int members = startAndWait(config);
            screen.print(config.node().id() + " has joined. The cluster has " + Formats.count(members, "node") + ".");
            if (members == 2) {
                screen.remark("Two nodes stop when either fails: add a third.");
            }
        } else {
            screen.print(
                    "Configured " + config.node().id() + ". Start it: " + screen.command() + " up --config " + file);
        }
    }

    /** Returns another node's settings without those that describe its machine. A port that it binds to one of its addresses gets this address. */
    static ObjectNode sharedSettings(Tree other, String address) {
        ObjectNode shared = other.object();
        shared.withObjectProperty("node").remove(List.of("id", "zone", "data"));
        shared.withObjectProperty("production").remove(List.of("host", "names", "keys"));
        shared.withObjectProperty("cluster").remove(List.of("members", "self"));
        for (JsonNode section : shared) {
            if (section instanceof ObjectNode settings) {
                settings.remove("advertised-host");
                settings.forEachEntry((key, value) -> {
                    if (key.endsWith("listen") && value.asText().matches("[^$]+:\\d+")) {
                        Address listen = Address.parse(value.asText());
                        if (!listen.isWildcard() && !listen.isLoopback()) {
                            settings.put(key, new Address(address, listen.port()).toString());
                        }
                    }
                });
            }
        }
        return shared;
    }

    private void acceptInvitation(JoinClient client) throws IOException {
        if (hasNodeOptions()) {
            throw new Failure(
                    "With this token, `member invite` has chosen the node's name, hosts and region: leave out those options.");
        }
        previous().ifPresent(node -> DataFolder.requireUnused(node.node().data(), disk));
        NodeConfig config =
                ConfigFile.parse(file, client.configuration(), components).config();
        DataFolder.requireUnused(config.node().data(), disk);
        TlsFiles tls = config.peer().port().tls().orElseThrow();
        Certificates sent = new Certificates(file.resolveSibling(""), disk);
        requireFiles(
                config,
                List.of(
                        config.node().data(),
                        tls.key(),
                        tls.certificate(),
                        sent.nodesAuthority(),
                        sent.clientsAuthority())::contains);

        // Written first, so that a folder without write access does not use up the token.
        KeyPair keys = Authority.newKeys();
        disk.replacePrivately(tls.key(), Authority.pem(keys.getPrivate()), _ -> {});
        client.redeem(keys.getPublic())
                .forEach((name, pem) ->
                        disk.replace(file.resolveSibling(name), Bytes.utf8(pem).array()));
        if (disk.exists(file)) {
            disk.replacePrivately(Path.of(file + ".old"), disk.read(file), _ -> {});
        }
        // Written last: until then the join can be repeated.
        disk.replacePrivately(file, Bytes.utf8(config.text()).array(), _ -> {});

        screen.print("Configured " + config.node().id() + " for the cluster "
                + config.cluster().name() + ".");
        screen.remark(
                file.equals(CONFIG_DEFAULT)
                        ? "Start it: chown meridian " + file + " " + tls.key() + " && systemctl start meridian"
                        : "Start it: ./meridian up --config " + file);
    }

    private void requireFiles(NodeConfig config, Predicate<Path> isCreated) {
        Stream<Path> encryption = config.encryption().stream()
                .flatMap(keys -> Stream.concat(keys.masterKeys().file().stream(), Stream.of(keys.keyring())));
        List<Path> missing = Stream.concat(
                        encryption, paths(YamlText.parse(config.text()).json(), ConfigGuide.schema(components)))
                .filter(path -> !isCreated.test(path) && !disk.exists(path))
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
}
