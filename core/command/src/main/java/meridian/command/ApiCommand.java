package meridian.command;

import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.server.Json;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/**
 * A command that sends one {@link ApiCall}. The name in the path and the required fields of the request become its arguments, and the
 * other fields its options.
 */
public final class ApiCommand<Q, R> extends RemoteCommand {
    private final ApiCall<Q, R> call;
    private final CommandLine line = new CommandLine(this);
    private final Map<String, ArgSpec> arguments = new LinkedHashMap<>();
    private Consumer<Q> before = _ -> {};
    private BiConsumer<Q, R> after = (_, _) -> {};

    private ApiCommand(ApiCall<Q, R> call, String example) {
        this.call = call;
        describe(line, call.summary(), example.lines().toList());
        if (call.isNamed()) {
            addArgument("name", "Its name.");
        }
        for (RecordComponent field : call.fields()) {
            if (ApiCall.isOptional(field)) {
                addOption(field);
            } else {
                addArgument(field.getName(), ApiCall.descriptionOf(field));
            }
        }
    }

    /**
     * Returns a command that prints the response.
     *
     * @param example its words after {@code meridian}; one line for each example
     */
    public static <Q, R> CommandEntry read(
            String name, ApiCall<Q, R> call, String example, BiConsumer<R, Screen> table) {
        return CommandEntry.of(name, () -> {
            ApiCommand<Q, R> command = new ApiCommand<>(call, example);
            Output output = new Output(command.screen);
            command.after = (_, response) -> output.print(() -> response, () -> table.accept(response, command.screen));
            return command.line.addMixin("output", output);
        });
    }

    /** Returns a command that prints a row for each item of the response. */
    public static <Q, T> CommandEntry table(
            String name, ApiCall<Q, T[]> call, String example, String header, Function<T, List<?>> row) {
        return read(
                name,
                call,
                example,
                (all, screen) -> screen.table(header, Stream.of(all).map(row)));
    }

    /** Returns a command that prints each text of the response as a line. */
    public static <Q> CommandEntry lines(String name, ApiCall<Q, String[]> call, String example) {
        return read(
                name,
                call,
                example,
                (all, screen) -> Stream.of(all).forEach(each -> screen.print(Text.printable(each.replace('\t', ' ')))));
    }

    /** Returns a command that reports its success with a message. */
    public static <Q, R> CommandEntry change(
            String name, ApiCall<Q, R> call, String example, Function<Q, String> message) {
        return CommandEntry.of(name, () -> {
            ApiCommand<Q, R> command = new ApiCommand<>(call, example);
            command.after = (request, _) -> command.screen.print(message.apply(request));
            return command.line;
        });
    }

    /** Returns the command {@code delete} for something that holds data, which asks for confirmation. */
    public static CommandEntry delete(ApiCall<String, Boolean> call, String example, String noun) {
        return delete("delete", call, example, name -> noun + " \"" + name + "\"");
    }

    /** @param subject describes what a request deletes */
    public static <Q> CommandEntry delete(
            String name, ApiCall<Q, Boolean> call, String example, Function<Q, String> subject) {
        return CommandEntry.of(name, () -> {
            ApiCommand<Q, Boolean> command = new ApiCommand<>(call, example);
            Confirmation confirmation = new Confirmation();
            command.before = request -> confirmation.require(subject.apply(request));
            command.after = (request, _) -> command.screen.print("Deleted " + subject.apply(request) + ".");
            return command.line.addMixin("confirmation", confirmation);
        });
    }

    /** Sets the help of a command that has no annotation. */
    public static void describe(CommandLine line, String description, List<String> examples) {
        line.getCommandSpec()
                .usageMessage()
                .description(description)
                .footer(Stream.concat(
                                Stream.of("", "Examples:"), examples.stream().map(each -> "  meridian " + each))
                        .toArray(String[]::new));
    }

    private void addArgument(String field, String description) {
        PositionalParamSpec argument = PositionalParamSpec.builder()
                .index(Integer.toString(
                        line.getCommandSpec().positionalParameters().size()))
                .paramLabel(field.toUpperCase(Locale.ROOT))
                .type(String.class)
                .required(true)
                .description(description)
                .build();
        line.getCommandSpec().addPositional(argument);
        arguments.put(field, argument);
    }

    private void addOption(RecordComponent field) {
        OptionSpec option = OptionSpec.builder(
                        "--" + field.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT))
                .paramLabel(field.getName().toUpperCase(Locale.ROOT))
                .type(field.getType())
                .description(ApiCall.descriptionOf(field))
                .build();
        line.getCommandSpec().addOption(option);
        arguments.put(field.getName(), option);
    }

    private Q request() {
        ObjectNode fields = Json.object();
        arguments.forEach((field, argument) -> Optional.ofNullable(argument.<Object>getValue())
                .ifPresent(value -> fields.set(field, Json.tree(value))));
        try {
            return Json.MAPPER.convertValue(
                    call.request() == String.class ? fields.get("name") : fields, call.request());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    line,
                    e.getCause() instanceof InvalidFormatException bad
                            ? "Invalid value: '" + bad.getValue() + "'"
                            : e.getMessage());
        }
    }

    @Override
    protected void run(ClusterConnection cluster) {
        if (line.getParseResult().hasMatchedOption("--space")) {
            throw new Failure("--space has no effect on this command. A grant names a space with --on space:NAME.");
        }
        Q request = request();
        before.accept(request);
        after.accept(request, call.send(cluster, request));
    }
}
