package meridian.kafka.command;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.api.ResourceCommands;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Confirmation;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.kafka.FeedKind;
import meridian.kafka.GroupApi;
import meridian.kafka.QueueKind;
import meridian.kafka.RecoveryApi;
import meridian.kafka.TopicKind;
import meridian.server.config.Kind;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** All Kafka commands, by name. */
public final class KafkaCommands {
    private KafkaCommands() {}

    public static List<CommandEntry> all() {
        return List.of(CommandEntry.group(
                        "kafka", "Manages topics, queues, consumer groups and change feeds.", () -> subcommands())
                .suggestedFor("topic", "queue"));
    }

    private static List<CommandEntry> subcommands() {
        return List.of(
                CommandEntry.group("topic", "Manages, reads and writes topics.", () -> topics()),
                CommandEntry.group("queue", "Manages queues.", () -> queues()),
                CommandEntry.group("changes", "Manages change feeds from keys to topics.", () -> changes()),
                CommandEntry.group("group", "Shows consumer groups and resets their offsets.", () -> groups()),
                CommandEntry.of("accept-loss", () -> new AcceptLoss()));
    }

    private static List<CommandEntry> topics() {
        return new ResourceCommands<>(TopicKind.KIND, "kafka topic", "orders")
                .table(
                        "TOPIC PARTITIONS REPLICAS",
                        item -> List.of(
                                item.name(),
                                item.observed().partitions().size(),
                                item.observed()
                                        .partitions()
                                        .getFirst()
                                        .replicas()
                                        .size()))
                .details((item, screen) -> print(item.observed(), screen))
                .spelling("settings", "--set")
                .alias("show", "describe")
                .alias("set", "alter")
                .help(
                        "A message is acknowledged when it is on disk on two nodes. --no-fsync acknowledges it in their memory: faster, but the last acknowledged messages are lost if they lose power together.")
                .examples(
                        "create",
                        "--partitions 12 --home eu --survive region",
                        "--no-fsync --set retention.ms=86400000")
                .examples("set", "--partitions 24", "--set retention.ms=-1 --fsync")
                .with(
                        entry("produce", () -> new ProduceCommand()),
                        entry("consume", () -> new ConsumeCommand()),
                        entry("watch", () -> new ConsumeCommand.Watch()));
    }

    private static void print(TopicKind.Status topic, Screen screen) {
        screen.table(
                "PARTITION LEADER REPLICAS IN-SYNC START END",
                topic.partitions().stream()
                        .map(each -> List.of(
                                each.partition(),
                                Objects.toString(each.leader(), "none"),
                                ids(each.replicas()),
                                ids(each.inSync()),
                                Objects.toString(each.begin(), "-"),
                                Objects.toString(each.end(), "-"))));
        topic.settings().forEach((key, value) -> screen.print(Text.printable(key + "=" + value)));
    }

    private static String ids(List<Integer> brokers) {
        return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<CommandEntry> queues() {
        return new ResourceCommands<>(QueueKind.KIND, "kafka queue", "jobs")
                .help(
                        "Consumers read it as members of the share group of the same name. Messages that they reject, or do not acknowledge after five deliveries, go to NAME.dead.",
                        "A message sent to NAME.delayed with the header meridian-delay (such as 10m) or meridian-deliver-at (such as 2027-01-31T08:00:00Z) moves to NAME when it is due.")
                .examples("set", "--partitions 4")
                .with();
    }

    private static List<CommandEntry> changes() {
        return new ResourceCommands<>(FeedKind.KIND, "kafka changes", "orders-changes")
                .table(
                        "TOPIC KEYS SPACE",
                        item -> List.of(
                                item.observed().topic(),
                                item.setting("from-keys"),
                                item.observed().space()))
                .naming((topic, remote) -> remote.space()
                        .map(space -> new FeedKind.Route(topic, space).name())
                        .orElse(topic))
                .help(
                        "It sends the existing keys with a prefix, and then every change of them, to the topic with its name: in order and exactly once.",
                        "The message key is the key; a message without a value means that it was deleted. Create the topic first if it needs custom settings.")
                .examples("create", "--from-keys orders/", "--from-keys stock/ --space shop")
                .with();
    }

    private static List<CommandEntry> groups() {
        return List.of(
                ApiCommand.table(
                        "list",
                        GroupApi.LIST,
                        "kafka group list",
                        "GROUP TYPE STATE LAG",
                        each -> List.of(each.name(), each.type(), each.state(), Objects.toString(each.lag(), "-"))),
                ApiCommand.table(
                                "show",
                                GroupApi.SHOW,
                                "kafka group show billing",
                                "TOPIC PARTITION POSITION END LAG",
                                each -> List.of(
                                        each.topic(), each.partition(), each.position(), each.end(), each.lag()))
                        .alias("describe"),
                CommandEntry.of("reset", () -> new Reset()));
    }

    @Command(
            description = "Resets all offsets of a group that has no members.",
            footer = {"", "Examples:", "  meridian kafka group reset billing --to earliest"})
    private static final class Reset extends RemoteCommand {
        @Parameters(paramLabel = "GROUP", description = "The group's name.")
        private String group = "";

        @Option(names = "--to", required = true, paramLabel = "WHERE", description = "earliest or latest.")
        private GroupApi.Position to = GroupApi.Position.EARLIEST;

        @Override
        protected void run(ClusterConnection cluster) {
            int moved = GroupApi.RESET.send(cluster, new GroupApi.Reset(group, to));
            screen.remark("Moved " + group + " to the " + Kind.written(to) + " in " + moved + " partitions.");
        }
    }

    @Command(
            description = "Gives up a topic's damaged or unreachable messages, and continues with what is left.",
            footer = {"", "Examples:", "  meridian kafka accept-loss orders"})
    private static final class AcceptLoss extends RemoteCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic that doctor names.")
        private String topic = "";

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        protected void run(ClusterConnection cluster) {
            confirmation.require("the messages of " + topic + " that no running broker has intact");
            RecoveryApi.ACCEPT_LOSS.send(cluster, topic);
            screen.remark("Accepted the loss in " + topic + ".");
        }
    }

    /** Packages can be built without Kafka; missing classes are detected on first use. */
    private static CommandEntry entry(String name, Supplier<Object> command) {
        return CommandEntry.of(name, () -> {
            try {
                return new CommandLine(command.get());
            } catch (NoClassDefFoundError _) {
                return new CommandLine(new MissingCommand()).setUnmatchedArgumentsAllowed(true);
            }
        });
    }

    @Command(description = "Not part of this installation.")
    private static final class MissingCommand implements Callable<Integer> {
        @Override
        public Integer call() {
            throw new Failure("This installation was built without Kafka.");
        }
    }
}
