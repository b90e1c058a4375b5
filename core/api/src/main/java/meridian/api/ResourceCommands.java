package meridian.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.command.ApiCommand;
import meridian.command.ApiFailure;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Confirmation;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.Remote;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands {@code list}, {@code show}, {@code create}, {@code set} and {@code delete} of a kind of resource. They need nothing but
 * the kind; the methods of this builder improve their output and their help.
 */
public final class ResourceCommands<T> {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);

    private final ResourceKind<?, T> kind;
    private final String group;
    private final String example;
    private final Map<String, String> spellings = new HashMap<>();
    private final Map<String, List<String>> aliases = new HashMap<>();
    private final Map<String, List<String>> examples = new HashMap<>();
    private List<String> help = List.of();
    private BiConsumer<List<Item<T>>, Screen> table = this::printSpecs;
    private BiConsumer<Item<T>, Screen> details = (item, screen) -> table.accept(List.of(item), screen);
    private Created<T> created = (_, _, _, _) -> {};
    private BiFunction<String, Remote, String> naming = (name, _) -> name;

    private boolean usesSpace;
    private BiPredicate<JsonNode, Boolean> needsSecret = (_, _) -> false;

    /** Prints something about a new resource. */
    public interface Created<T> {
        void print(Item<T> item, Screen screen, ClusterConnection cluster, Remote remote);
    }

    /**
     * @param group the words before the verb, such as {@code kafka topic}
     * @param example a name for the examples in the help
     */
    public ResourceCommands(ResourceKind<?, T> kind, String group, String example) {
        this.kind = kind;
        this.group = group;
        this.example = example;
    }

    /** Returns a group of the five commands and the others, which is named after the kind. */
    public static CommandEntry group(ResourceKind<?, ?> kind, CommandEntry... others) {
        String name = kind.noun().replace(' ', '-');
        return CommandEntry.group(
                name,
                "Manages " + plural(kind) + ".",
                () -> new ResourceCommands<>(kind, name, "example").with(others));
    }

    private static String plural(ResourceKind<?, ?> kind) {
        return kind.plural().replace('-', ' ');
    }

    /** Sets what {@code list} prints. The default is a column for each key of the spec. */
    public ResourceCommands<T> table(BiConsumer<List<Item<T>>, Screen> print) {
        table = print;
        return this;
    }

    /** @param header the titles, separated by spaces */
    public ResourceCommands<T> table(String header, Function<Item<T>, List<?>> row) {
        return table((items, screen) -> screen.table(header, items.stream().map(row)));
    }

    /** Sets what {@code show} prints. The default is the resource's row of the table. */
    public ResourceCommands<T> details(BiConsumer<Item<T>, Screen> print) {
        details = print;
        return this;
    }

    public ResourceCommands<T> created(Created<T> print) {
        created = print;
        return this;
    }

    /** Gives a key another option, such as {@code --set}. A label without dashes makes it the arguments after the name. */
    public ResourceCommands<T> spelling(String key, String optionOrLabel) {
        spellings.put(key, optionOrLabel);
        return this;
    }

    /** Adds the peer product's word for a verb. */
    public ResourceCommands<T> alias(String verb, String... others) {
        aliases.put(verb, List.of(others));
        return this;
    }

    /** Sets the examples of a verb, as the words after the resource's name. */
    public ResourceCommands<T> examples(String verb, String... arguments) {
        examples.put(verb, List.of(arguments));
        return this;
    }

    /** Adds paragraphs to the help of {@code create}. */
    public ResourceCommands<T> help(String... paragraphs) {
        help = List.of(paragraphs);
        return this;
    }

    /**
     * Reads the kind's secret like a new password, unless a file has it.
     *
     * @param needed receives the spec, and whether the resource is new
     */
    public ResourceCommands<T> prompting(BiPredicate<JsonNode, Boolean> needed) {
        needsSecret = needed;
        return this;
    }

    /** Derives the resource's name from the argument and {@code --space}, which is otherwise refused. */
    public ResourceCommands<T> naming(BiFunction<String, Remote, String> name) {
        naming = name;
        usesSpace = true;
        return this;
    }

    /** Returns the five commands, followed by these. */
    public List<CommandEntry> with(CommandEntry... others) {
        String noun = kind.noun();
        boolean holdsData = kind.holdsData();
        return Stream.concat(
                        Stream.of(
                                entry("list", "Lists the " + plural(kind) + " that you may see.", () -> new ListAll()),
                                entry("show", "Shows a " + noun + ".", () -> new Show()),
                                entry("create", "Creates a " + noun + ".", () -> new Create()),
                                entry(
                                        "set",
                                        (holdsData ? "Changes a " : "Changes or creates a ") + noun + ".",
                                        () -> new Update()),
                                entry(
                                        "delete",
                                        "Deletes a " + noun + (holdsData ? " with all its data." : "."),
                                        () -> new Delete())),
                        Stream.of(others))
                .toList();
    }

    private CommandEntry entry(String verb, String description, Supplier<Derived> command) {
        return CommandEntry.of(verb, () -> {
                    Derived built = command.get();
                    CommandLine line = new CommandLine(built);
                    built.hasSpace = () -> line.getParseResult().hasMatchedOption("--space");
                    built.configure(line.getCommandSpec());
                    String start = group + " " + verb + (verb.equals("list") ? "" : " " + example);
                    ApiCommand.describe(
                            line,
                            description,
                            examples
                                    .getOrDefault(verb, List.of(verb.equals("set") ? "-f " + example + ".yaml" : ""))
                                    .stream()
                                    .map(rest -> (start + " " + rest).strip())
                                    .toList());
                    if (verb.equals("create")) {
                        line.getCommandSpec()
                                .usageMessage()
                                .description(Stream.concat(Stream.of(description), help.stream())
                                        .toArray(String[]::new));
                    }
                    return line;
                })
                .alias(aliases.getOrDefault(verb, List.of()).toArray(String[]::new));
    }

    private void printSpecs(List<Item<T>> items, Screen screen) {
        List<String> keys = kind.schema()
                .path("properties")
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(key -> !kind.secretKeys().contains(key))
                .toList();
        screen.table(
                ("name " + String.join(" ", keys)).toUpperCase(Locale.ROOT),
                items.stream()
                        .map(item -> Stream.concat(
                                        Stream.of(item.name()),
                                        keys.stream().map(key -> Text.oneLine(item.setting(key))))
                                .toList()));
    }

    private abstract class Derived extends RemoteCommand {
        BooleanSupplier hasSpace = () -> false;

        /** Adds the arguments that annotations cannot declare. */
        void configure(CommandSpec command) {}

        abstract void run(ResourceClient<T> client);

        @Override
        protected final void run(ClusterConnection cluster) {
            if (hasSpace.getAsBoolean() && !usesSpace) {
                throw new Failure("--space has no effect on this command.");
            }
            run(new ResourceClient<>(kind, cluster));
        }
    }

    private final class ListAll extends Derived {
        @Mixin
        private final Output output = new Output(screen);

        @Option(names = "--limit", paramLabel = "N", description = "List at most this many (default: all).")
        private int limit = Integer.MAX_VALUE;

        @Option(names = "--after", paramLabel = "NAME", description = "List only those after this name.")
        private String after = "";

        @Override
        void run(ResourceClient<T> client) {
            List<Item<T>> items = client.list(after, limit);
            output.print(() -> items, () -> table.accept(items, screen));
        }
    }

    private final class Show extends Derived {
        @Parameters(paramLabel = "NAME", description = "Its name.")
        private String name = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        void run(ResourceClient<T> client) {
            Item<T> item = client.get(naming.apply(name, remote));
            output.print(() -> item, () -> details.accept(item, screen));
        }
    }

    private final class Delete extends Derived {
        private final Confirmation confirmation = new Confirmation();

        @Parameters(paramLabel = "NAME", description = "Its name.")
        private String name = "";

        @Override
        void configure(CommandSpec command) {
            command.addMixin("confirmation", CommandSpec.forAnnotatedObject(confirmation));
        }

        @Override
        void run(ResourceClient<T> client) {
            String full = naming.apply(name, remote);
            if (kind.holdsData()) {
                confirmation.require(kind.label(full) + " with all its data");
            }
            client.delete(full);
            screen.remark("Deleted " + kind.label(full) + ".");
        }
    }

    private abstract class Put extends Derived {
        @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
        private String name = "";

        @Option(
                names = {"-f", "--file"},
                paramLabel = "FILE",
                description = "Read all its keys from a YAML or JSON file, or from standard input with -.")
        @Nullable
        Path file;

        @Option(names = "--dry-run", description = "Only check the request.")
        boolean dryRun;

        @Mixin
        private final Output output = new Output(screen);

        @Mixin
        private final Waiting waiting = new Waiting();

        private @Nullable SpecOptions options;

        final void addOptions(CommandSpec command, Set<String> excluded, boolean showsDefaults) {
            // All users of the machine can see a command's arguments.
            Set<String> hidden = new HashSet<>(excluded);
            hidden.addAll(kind.secretKeys());
            options = new SpecOptions(command, kind.schema(), hidden, spellings, showsDefaults);
        }

        final SpecOptions options() {
            return Objects.requireNonNull(options, "set by configure");
        }

        abstract void put(ResourceClient<T> client, String full);

        @Override
        final void run(ResourceClient<T> client) {
            put(client, naming.apply(name, remote));
        }

        /** Returns the file's keys, or else these, with those of the options. */
        final ObjectNode spec(ObjectNode base, boolean isNew) {
            ObjectNode spec = file == null ? base : keysIn(file);
            options().addTo(spec, text -> text.equals("-") ? read(Path.of(text)) : text);
            if (!dryRun && needsSecret.test(spec, isNew)) {
                for (String key : kind.secretKeys()) {
                    if (!spec.hasNonNull(key)) {
                        spec.put(key, context.passwords().fresh(name));
                    }
                }
            }
            return spec;
        }

        private ObjectNode keysIn(Path path) {
            Tree keys;
            try {
                keys = YamlText.parseUntrusted(read(path));
            } catch (InvalidConfigException e) {
                throw new Failure(Text.printableLines(path + ": " + e.getMessage()), e);
            }
            // The output of show has the keys below "spec".
            if (keys.has("status") && keys.get("spec").isGroup()) {
                keys = keys.get("spec");
            }
            return keys.get("name").text().equals(name)
                    ? keys.without(Set.of("name")).object()
                    : keys.object();
        }

        final void create(ResourceClient<T> client, String full) {
            Item<T> accepted = client.create(full, spec(Json.object(), true), dryRun);
            Item<T> item = dryRun || kind.pending(accepted.observed()).isEmpty()
                    ? accepted
                    : waiting.follow(() -> client.get(full), now -> kind.pending(now.observed()), STEP_TIMEOUT, screen);
            report(item, "Created", () -> created.print(item, screen, client.cluster(), remote));
        }

        final void report(Item<T> item, String done, Runnable more) {
            screen.remark(
                    dryRun
                            ? "The " + kind.label(item.name()) + " is valid. Nothing was changed."
                            : done + " " + kind.label(item.name()) + ".");
            output.print(() -> item, dryRun ? () -> {} : more);
        }
    }

    private final class Create extends Put {
        @Override
        void configure(CommandSpec command) {
            addOptions(command, Set.of(), true);
        }

        @Override
        void put(ResourceClient<T> client, String full) {
            create(client, full);
        }
    }

    private final class Update extends Put {
        @Override
        void configure(CommandSpec command) {
            Set<String> fixed = new HashSet<>(kind.creationKeys());
            if (kind.holdsData()) {
                fixed.addAll(kind.immutableKeys());
                // These can change together with the residency.
                fixed.removeAll(Set.of(Declaration.HOME, Declaration.SURVIVE));
            }
            addOptions(command, fixed, false);
        }

        @Override
        void put(ResourceClient<T> client, String full) {
            if (file == null && options().isEmpty()) {
                throw new Failure("There is nothing to change: add an option, or a file with -f.");
            }
            Item<T> current;
            try {
                current = client.get(full);
            } catch (ApiFailure e) {
                // A misspelled name must not create something that holds data.
                if (!e.is(Refusal.Code.NOT_FOUND) || kind.holdsData()) {
                    throw e;
                }
                create(client, full);
                return;
            }
            JsonNode spec = current.spec();
            if (spec == null && file == null) {
                throw new Failure(
                        "You may not read the settings of " + kind.label(full) + ": give all of them with -f.");
            }
            ObjectNode next = spec(spec == null ? Json.object() : spec.deepCopy(), false);
            report(
                    client.update(full, next, Objects.requireNonNullElse(current.version(), "*"), dryRun),
                    "Updated",
                    () -> {});
        }
    }
}
