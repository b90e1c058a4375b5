package meridian.cli;

import java.io.InputStream;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.cli.application.ApplyCommand;
import meridian.cli.application.DiffCommand;
import meridian.cli.application.ExportCommand;
import meridian.cli.certificate.CertCommand;
import meridian.cli.certificate.ClusterCertCommands;
import meridian.cli.dev.DevCommand;
import meridian.cli.dev.EnvCommand;
import meridian.cli.join.InitCommand;
import meridian.cli.join.InviteCommand;
import meridian.cli.join.JoinCommand;
import meridian.cli.local.ClusterOptions;
import meridian.cli.local.DownCommand;
import meridian.cli.local.Installation;
import meridian.cli.local.RegionCommand;
import meridian.cli.local.StatusCommand;
import meridian.cli.local.UpCommand;
import meridian.command.ApiCommand;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.command.LocalNodes;
import meridian.command.PasswordSource;
import meridian.command.Remote;
import meridian.command.RestoreTarget;
import meridian.command.Screen;
import meridian.component.Component;
import meridian.component.Quarantine;
import meridian.node.Logs;
import meridian.spaces.command.SpaceCommand;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Command registry with lazy construction. Building all commands takes longer than most of them run, so all are built
 * only if the arguments name no command: for help and for typos.
 */
final class Commands implements Installation.Context {
    private static final List<String> VERSION = List.of("--version");
    private static final String PREVIEW = "This is a preview: a later release may change it incompatibly.";

    private final Installation installation;
    private final Screen screen;
    private final InputStream input;
    private final Disk disk;
    private final Function<String, Optional<String>> environment;
    private final PasswordSource passwords;
    private final List<String> arguments;
    private final List<String> words;
    private final Map<String, String> guesses = new HashMap<>();
    private final Set<String> previews = new HashSet<>();

    /** @param arguments the command line; if empty, all commands are built */
    Commands(
            Installation installation,
            Screen screen,
            InputStream input,
            Disk disk,
            Function<String, Optional<String>> environment,
            List<String> arguments) {
        this.installation = installation;
        this.screen = screen;
        this.input = input;
        this.disk = disk;
        this.environment = environment;
        this.passwords = new PasswordSource(environment, input);
        this.arguments = arguments;
        this.words =
                arguments.stream().filter(argument -> !argument.startsWith("-")).toList();
    }

    /** Adds the commands that the arguments can refer to. */
    void addTo(CommandLine root) {
        if (!arguments.equals(VERSION)) {
            Map<HelpTopic, List<CommandEntry>> topics = own();
            if (called(0, all(topics)).isEmpty()) {
                for (Component<?> component : installation.components()) {
                    topics.merge(
                            component.helpTopic(),
                            component.commands(),
                            (first, second) -> Stream.concat(first.stream(), second.stream())
                                    .toList());
                    if (component.isPreview()) {
                        component.commands().forEach(entry -> previews.add(entry.name()));
                    }
                }
                root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
                root.getHelpSectionMap()
                        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandList(topics, previews));
            }
            all(topics).forEach(entry -> entry.guesses().forEach(word -> guesses.put(word, entry.name())));
            add(root, 0, all(topics));
            root.getSubcommands().values().stream()
                    .distinct()
                    .filter(command -> previews.contains(command.getCommandName()))
                    .forEach(Commands::labelAsPreview);
        }
    }

    private static void labelAsPreview(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.description(Stream.concat(Stream.of(usage.description()), Stream.of(PREVIEW))
                .toArray(String[]::new));
        command.getSubcommands().values().stream().distinct().forEach(Commands::labelAsPreview);
    }

    /** Returns the top-level commands to suggest, by the words that users try. */
    Map<String, String> guesses() {
        return guesses;
    }

    private static List<CommandEntry> all(Map<HelpTopic, List<CommandEntry>> topics) {
        return topics.values().stream().flatMap(List::stream).toList();
    }

    private List<CommandEntry> quarantine() {
        return List.of(
                ApiCommand.table(
                        "list",
                        Quarantine.LIST,
                        "quarantine list",
                        "ITEM CRASHED-NODES",
                        entry -> List.of(entry.name(), String.join(", ", entry.nodes()))),
                ApiCommand.change(
                        "release",
                        Quarantine.RELEASE,
                        "quarantine release jobs/shop.report@3",
                        item -> "Released " + item + "."));
    }

    /** Returns the built-in commands, which belong to no component. */
    private Map<HelpTopic, List<CommandEntry>> own() {
        return new EnumMap<>(Map.of(
                HelpTopic.CLUSTER,
                List.of(
                        CommandEntry.of("up", () -> new UpCommand()).suggestedFor("start", "serve", "server"),
                        CommandEntry.of("dev", () -> DevCommand.create(installation, environment)),
                        CommandEntry.of("down", () -> new DownCommand()).suggestedFor("stop", "shutdown"),
                        CommandEntry.of("status", () -> {
                            RemoteOptions remote = remote();
                            return new StatusCommand(remote, remote.cluster());
                        }),
                        CommandEntry.of("doctor", () -> new DoctorCommand()),
                        CommandEntry.group("member", "Manages cluster members.", this::members)
                                .suggestedFor("node", "nodes"),
                        CommandEntry.of("init", () -> new InitCommand()).suggestedFor("setup", "install"),
                        CommandEntry.of("join", () -> new JoinCommand()),
                        CommandEntry.group("region", "Shows regions and simulates region failures.", this::regions)),
                HelpTopic.DATA,
                List.of(
                        CommandEntry.of("apply", () -> new ApplyCommand()).suggestedFor("deploy"),
                        CommandEntry.of("diff", () -> new DiffCommand()),
                        CommandEntry.of("export", () -> new ExportCommand()),
                        CommandEntry.group("kv", "Reads and writes keys.", this::keys)
                                .suggestedFor("etcd", "keys")),
                HelpTopic.SECURITY,
                List.of(
                        CommandEntry.group("access", "Turns access control on and off.", this::access),
                        CommandEntry.group("user", "Manages users.", AccountCommands::users),
                        CommandEntry.group("role", "Manages roles and their permissions.", AccountCommands::roles),
                        CommandEntry.group("token", "Manages API tokens.", AccountCommands::tokens),
                        CommandEntry.group("cert", "Creates, rotates and revokes certificates.", this::certificates),
                        CommandEntry.group("encryption", "Manages the keys for encryption at rest.", this::encryption),
                        CommandEntry.of("audit", () -> new AuditCommand())),
                HelpTopic.MAINTENANCE,
                List.of(
                        CommandEntry.group(
                                "snapshot", "Saves, checks and restores snapshots of one space.", this::snapshots),
                        CommandEntry.group("upgrade", "Checks and finishes a rolling upgrade.", this::upgrades),
                        CommandEntry.group(
                                "quarantine", "Shows and releases what has crashed nodes.", this::quarantine),
                        CommandEntry.of("compact", () -> new CompactCommand()),
                        CommandEntry.of("defrag", () -> new DefragCommand()),
                        CommandEntry.of("alarm", () -> new AlarmCommand())),
                HelpTopic.SETUP,
                List.of(
                        CommandEntry.group(
                                "context", "Selects the cluster that commands connect to.", this::contextCommands),
                        CommandEntry.of("env", () -> new EnvCommand()),
                        CommandEntry.group("config", "Checks and documents the configuration.", this::configuration),
                        CommandEntry.of("completion", () -> new CompletionCommand(this::everything)),
                        CommandEntry.of("version", () -> new VersionCommand()),
                        CommandEntry.of("aot-train", () -> new AotTrainCommand()))));
    }

    private List<CommandEntry> access() {
        return List.of(
                CommandEntry.of("on", () -> new AccessCommand.On()),
                CommandEntry.of("off", () -> new AccessCommand.Off()),
                CommandEntry.of("secret", () -> new AccessCommand.Secret()));
    }

    private List<CommandEntry> keys() {
        return List.of(
                CommandEntry.of("get", () -> new GetCommand()),
                CommandEntry.of("put", () -> new PutCommand()),
                CommandEntry.of("delete", () -> new DelCommand()).alias("del"),
                CommandEntry.of("watch", () -> new WatchCommand()),
                CommandEntry.of("txn", () -> new TxnCommand()));
    }

    private List<CommandEntry> members() {
        return List.of(
                CommandEntry.of("list", () -> new MemberCommand.ListMembers()),
                CommandEntry.of("add", () -> new MemberCommand.Add()),
                CommandEntry.of("invite", () -> new InviteCommand()),
                CommandEntry.of("delete", () -> new MemberCommand.Remove()).alias("remove"),
                CommandEntry.of("promote", () -> new MemberCommand.Promote()),
                CommandEntry.of("set", () -> new MemberCommand.Update()).alias("update"),
                CommandEntry.of("recover", () -> new MemberCommand.Recover()));
    }

    private List<CommandEntry> regions() {
        return List.of(
                CommandEntry.of("list", () -> new SpaceCommand.ListRegions()),
                CommandEntry.of("residency", () -> new ResidencyCommand()),
                CommandEntry.of("cut", () -> new RegionCommand.Cut()),
                CommandEntry.of("heal", () -> new RegionCommand.Heal()),
                CommandEntry.of("stop", () -> new RegionCommand.Stop()));
    }

    private List<CommandEntry> snapshots() {
        return List.of(
                CommandEntry.of("save", () -> new SnapshotSaveCommand()),
                CommandEntry.of("restore", () -> new SnapshotRestoreCommand()),
                CommandEntry.of("export", () -> new SnapshotExportCommand()),
                CommandEntry.of("show", () -> new SnapshotStatusCommand()).alias("status"));
    }

    private List<CommandEntry> upgrades() {
        return List.of(
                CommandEntry.of("check", () -> new UpgradeCommand.Check()),
                CommandEntry.of("finish", () -> new UpgradeCommand.Finish()));
    }

    private List<CommandEntry> certificates() {
        Stream<CommandEntry> ofFolder = Stream.of(
                CommandEntry.of("init", () -> new CertCommand.Init()),
                CommandEntry.of("node", () -> new CertCommand.Node()),
                CommandEntry.of("client", () -> new CertCommand.Client()),
                CommandEntry.of("renew", () -> new CertCommand.Renew()),
                CommandEntry.of("adopt", () -> new CertCommand.Adopt()));
        return Stream.concat(ofFolder, ClusterCertCommands.all().stream()).toList();
    }

    private List<CommandEntry> encryption() {
        return List.of(
                CommandEntry.of("init", () -> new EncryptionCommand.Init()),
                CommandEntry.of("rotate", () -> new EncryptionCommand.Rotate()),
                CommandEntry.of("rotate-all", () -> new EncryptionCommand.RotateAll()));
    }

    @Override
    public Contexts contexts() {
        return new Contexts(environment, disk);
    }

    private List<CommandEntry> contextCommands() {
        return List.of(
                CommandEntry.of("list", () -> new ContextCommand.ListContexts()),
                CommandEntry.of("set", () -> new ContextCommand.Set()),
                CommandEntry.of("use", () -> new ContextCommand.Use()),
                CommandEntry.of("delete", () -> new ContextCommand.Delete()));
    }

    private List<CommandEntry> configuration() {
        return List.of(
                CommandEntry.of("check", () -> new ConfigCheckCommand()),
                CommandEntry.of("schema", () -> new ConfigSchemaCommand()),
                CommandEntry.of("docs", () -> new ConfigDocsCommand()));
    }

    private CommandLine everything() {
        return Cli.commandLine(installation, screen, input, disk, environment);
    }

    @Override
    public Installation installation() {
        return installation;
    }

    @Override
    public Screen screen() {
        return screen;
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public PasswordSource passwords() {
        return passwords;
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public RemoteOptions remote() {
        return new RemoteOptions(installation, screen, disk, passwords, environment, contexts());
    }

    @Override
    public Remote remote(Address node, Optional<Remote.ClientTls> tls) {
        PasswordSource none = new PasswordSource(_ -> Optional.empty(), input);
        RemoteOptions remote = new RemoteOptions(installation, screen, disk, none, environment, contexts());
        remote.use(node.toString(), tls);
        return remote;
    }

    @Override
    public LocalNodes localNodes() {
        return new ClusterOptions(installation, disk);
    }

    @Override
    public RestoreTarget restoreTarget() {
        return new RestoreOptions(installation, screen, disk);
    }

    @Override
    public Closing showLog() {
        Logs logs = Logs.onScreen();
        return logs::close;
    }

    private CommandLine add(CommandLine parent, int depth, List<CommandEntry> entries) {
        Optional<CommandEntry> called = called(depth, entries);
        called.map(List::of).orElse(entries).forEach(entry -> {
            CommandLine line = entry.build(this);
            parent.addSubcommand(
                    entry.name(),
                    add(line, depth + 1, entry.below().get()),
                    entry.aliases().toArray(String[]::new));
        });
        return parent;
    }

    private Optional<CommandEntry> called(int depth, List<CommandEntry> entries) {
        return depth < words.size()
                ? entries.stream()
                        .filter(entry -> entry.isCalled(words.get(depth)))
                        .findFirst()
                : Optional.empty();
    }
}
