package meridian.kafka.command;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** All Kafka commands, by name. */
public final class KafkaCommands {
    private KafkaCommands() {}

    public static List<CommandEntry> all(CommandContext context) {
        return List.of(CommandEntry.group(
                "kafka", "Manages topics, queues, consumer groups and change feeds.", () -> subcommands(context)));
    }

    private static List<CommandEntry> subcommands(CommandContext context) {
        return List.of(
                CommandEntry.group("topic", "Creates, alters, reads and writes topics.", () -> topics(context)),
                CommandEntry.group("queue", "Creates and deletes queues.", () -> queues(context)),
                CommandEntry.group("changes", "Manages change feeds from keys to topics.", () -> changes(context)),
                CommandEntry.group("group", "Shows consumer groups and resets their offsets.", () -> groups(context)));
    }

    private static List<CommandEntry> topics(CommandContext context) {
        return List.of(
                entry("create", () -> new TopicCommand.Create(connection(context), context.screen())),
                entry("list", () -> new TopicCommand.ListTopics(connection(context), context.screen())),
                entry("describe", () -> new TopicCommand.Describe(connection(context), context.screen())),
                entry("alter", () -> new TopicCommand.Alter(connection(context), context.screen())),
                entry("delete", () -> new TopicCommand.Delete(connection(context), context.screen())),
                entry("produce", () -> new ProduceCommand(connection(context), context.input())),
                entry("consume", () -> new ConsumeCommand(connection(context), context.screen())),
                entry("watch", () -> new ConsumeCommand.Watch(connection(context), context.screen())));
    }

    private static List<CommandEntry> queues(CommandContext context) {
        return List.of(
                entry("create", () -> new QueueCommand.Create(connection(context), context.screen())),
                entry("delete", () -> new QueueCommand.Delete(connection(context), context.screen())));
    }

    private static List<CommandEntry> changes(CommandContext context) {
        return List.of(
                entry("create", () -> new ChangesCommand.Create(context.remote(), context.screen())),
                entry("list", () -> new ChangesCommand.ListChanges(context.remote(), context.screen())),
                entry("delete", () -> new ChangesCommand.Delete(context.remote(), context.screen())));
    }

    private static List<CommandEntry> groups(CommandContext context) {
        return List.of(
                entry("list", () -> new GroupCommand.ListGroups(connection(context), context.screen())),
                entry("describe", () -> new GroupCommand.Describe(connection(context), context.screen())),
                entry("reset", () -> new GroupCommand.Reset(connection(context), context.screen())));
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

    private static KafkaOptions connection(CommandContext context) {
        return new KafkaOptions(context.remote(), context.disk(), context.passwords());
    }
}
