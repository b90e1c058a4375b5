package meridian.cli.join;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.command.PasswordSource;
import meridian.component.Production;
import meridian.node.NodeConfig;
import meridian.node.pki.Authorities;
import meridian.node.pki.Authority;
import meridian.node.pki.FirstStart;
import meridian.node.pki.JoinToken;
import meridian.node.pki.KeyFolder;
import meridian.server.Json;
import meridian.server.encryption.Keyring;
import meridian.server.encryption.MasterKeys;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        description = "Makes this machine the first node of a cluster for production, and starts it.",
        footer = {
            "",
            "The cluster has TLS, access control, encryption and backups. Root's password is that in "
                    + PasswordSource.NEW + ",",
            "or a random one. With --domain you accept the terms of service of Let's Encrypt. It is a preview.",
            "",
            "Examples:",
            "  meridian init --region eu --domain apps.example.org",
            "  meridian init --region eu --host n1.example.org --open postgres"
        })
public final class InitCommand extends SetUpCommand {
    private static final int PASSWORD_BYTES = 12;

    @Option(
            names = "--domain",
            paramLabel = "DOMAIN",
            description = "Serves each application at NAME.DOMAIN, and the console at console.DOMAIN.")
    private @Nullable String domain;

    @Option(names = "--name", paramLabel = "NAME", description = "The cluster's name (default: meridian).")
    private @Nullable String name;

    @Option(
            names = "--open",
            paramLabel = "SECTION",
            split = ",",
            description = "Lets other machines reach these ports, such as that of postgres.")
    private List<String> open = List.of();

    @Option(
            names = "--recovery-file",
            paramLabel = "FILE",
            description = "The file for the master key (default: ~/meridian-recovery.txt).")
    private @Nullable Path recoveryFile;

    @Option(
            names = "--recover",
            description = "Read the recovery file instead, and prepare the node for a restore of a backup.")
    private boolean recovers;

    @Override
    void setUp() {
        NodeConfig config = configure(settings(), Optional.empty());
        Production production = config.production().orElseThrow();
        Path recovery = Objects.requireNonNullElseGet(
                        recoveryFile, () -> cli.contexts().home().resolve("meridian-recovery.txt"))
                .toAbsolutePath();
        MasterKeys masterKeys = new MasterKeys(Optional.of(recovery), Optional.empty());
        if (!config.encryption()
                .orElseThrow()
                .masterKeys()
                .file()
                .equals(Optional.of(production.keys().resolve(KeyFolder.MASTER_KEY)))) {
            throw new Failure("init creates the master key: remove the section encryption from " + file
                    + ", and add it afterwards.");
        }
        if (recovers) {
            masterKeys.read(disk);
        } else if (disk.exists(recovery)) {
            throw new Failure(
                    recovery + " exists, and backups may need it. Move it away, or restore a cluster with --recover.");
        }
        removePreviousNode(config);

        Authorities authorities = Authorities.create();
        KeyPair nodeKeys = Authority.newKeys();
        KeyPair rootKeys = Authority.newKeys();
        JoinToken token = JoinToken.create(
                new Address(production.host(), config.client().listen().port()),
                authorities.nodes().certificate(),
                Machine.randomness());
        String password = context.passwords()
                .environment()
                .apply(PasswordSource.NEW)
                .filter(text -> !text.isEmpty())
                .orElse("");
        FirstStart first = new FirstStart(
                authorities.pem(), password.isEmpty() ? random(PASSWORD_BYTES) : password, token.secret());
        Map<String, String> files = KeyFolder.certificates(
                authorities,
                config.node().id().name(),
                KeyFolder.namesOf(config.node().id(), production),
                nodeKeys.getPublic(),
                rootKeys.getPublic());
        files.put(KeyFolder.FIRST_START, Bytes.wrap(Json.encode(first)).toUtf8());
        // A restore takes the keyring of its backup.
        if (!recovers) {
            RecoveryFile.create(
                    recovery,
                    "# The cluster: %s\n# The first password of root: %s\n"
                            .formatted(
                                    config.cluster().name(),
                                    password.isEmpty() ? first.rootPassword() : "the one that you chose"),
                    disk);
            files.put(
                    KeyFolder.KEYRING,
                    Bytes.wrap(Keyring.generate(masterKeys, disk).encode()).toUtf8());
        }
        files.put(KeyFolder.MASTER_KEY, Bytes.wrap(disk.read(recovery)).toUtf8().replaceAll("(?m)^#.*\\n", ""));
        install(config, files, nodeKeys, rootKeys);

        if (recovers) {
            screen.print("Configured " + config.node().id() + ". Restore a backup, and start it:");
            screen.print((service.isPresent() ? "  runuser -u meridian -- " : "  ") + screen.command()
                    + " backup restore LOCATION --config " + file);
            screen.print(
                    service.isPresent()
                            ? "  systemctl start meridian"
                            : "  " + screen.command() + " up --config " + file);
            return;
        }
        if (service.isPresent()) {
            startAndWait(config);
            screen.print(config.node().id() + " is running.");
        } else {
            screen.print(
                    "Configured " + config.node().id() + ". Start it: " + screen.command() + " up --config " + file);
        }
        printNextSteps(production, token, recovery);
    }

    private ObjectNode settings() {
        ObjectNode settings = ownSettings().object();
        ObjectNode production = settings.withObjectProperty("production");
        if (domain != null) {
            production.put("domain", domain);
        }
        if (!open.isEmpty()) {
            production.set("open", Json.tree(open));
        }
        if (name != null) {
            settings.withObjectProperty("cluster").put("name", name);
        }
        return settings;
    }

    private static String random(int bytes) {
        return HexFormat.of().formatHex(Machine.randomness().nextBytes(bytes));
    }

    private void printNextSteps(Production production, JoinToken token, Path recovery) {
        screen.print("");
        screen.print("Move " + recovery + " to a safe place. It has root's password, and the key of the backups.");
        production
                .domain()
                .ifPresent(each -> screen.print(
                        "Point *." + each + " in DNS at this machine. The console is then at https://console." + each));
        screen.print("");
        InviteCommand.print(token, FirstStart.TOKEN_LIFE, screen);
    }
}
