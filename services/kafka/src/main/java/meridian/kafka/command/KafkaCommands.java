package meridian.kafka.command;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** All Kafka commands, by name. */
public final class KafkaCommands {
    private KafkaCommands() {}

    public static List<CommandEntry> all() {
        return List.of(CommandEntry.group(
                "kafka", "Manages topics, queues, consumer groups and change feeds.", () -> subcommands()));
    }

    private static List<CommandEntry> subcommands() {
        return List.of(
                CommandEntry.group("topic", "Creates, alters, reads and writes topics.", () -> topics()),
                CommandEntry.group("queue", "Creates and deletes queues.", () -> queues()),
                CommandEntry.group("changes", "Manages change feeds from keys to topics.", () -> changes()),
                CommandEntry.group("group", "Shows consumer groups and resets their offsets.", () -> groups()));
    }

    private static List<CommandEntry> topics() {
        return List.of(
                entry("create", () -> new TopicCommand.Create()),
                entry("list", () -> new TopicCommand.ListTopics()),
                entry("describe", () -> new TopicCommand.Describe()),
                entry("alter", () -> new TopicCommand.Alter()),
                entry("delete", () -> new TopicCommand.Delete()),
                entry("produce", () -> new ProduceCommand()),
                entry("consume", () -> new ConsumeCommand()),
                entry("watch", () -> new ConsumeCommand.Watch()));
    }

    private static List<CommandEntry> queues() {
        return List.of(
                entry("create", () -> new QueueCommand.Create()), entry("delete", () -> new QueueCommand.Delete()));
    }

    private static List<CommandEntry> changes() {
        return List.of(
                entry("create", () -> new ChangesCommand.Create()),
                entry("list", () -> new ChangesCommand.ListChanges()),
                entry("delete", () -> new ChangesCommand.Delete()));
    }

    private static List<CommandEntry> groups() {
        return List.of(
                entry("list", () -> new GroupCommand.ListGroups()),
                entry("describe", () -> new GroupCommand.Describe()),
                entry("reset", () -> new GroupCommand.Reset()));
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
