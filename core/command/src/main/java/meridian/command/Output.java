package meridian.command;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.server.Json;
import meridian.server.config.YamlText;
import picocli.CommandLine.Option;

/** The option {@code --output} of a command that prints data. */
public final class Output {
    private final Screen screen;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table, json or yaml (default: table).")
    private Format format = Format.table;

    private enum Format {
        table,
        json,
        yaml
    }

    public Output(Screen screen) {
        this.screen = screen;
    }

    /** Returns whether the output is for people. */
    public boolean isTable() {
        return format == Format.table;
    }

    /** Prints the data as JSON or YAML, for a command that has found that the output is no table. */
    public void print(Object data) {
        print(() -> data, () -> screen.json(data));
    }

    /** Prints the data, or runs the code that prints it for people. The data is created only if needed, since JSON is slow to load. */
    public void print(Supplier<?> data, Runnable table) {
        switch (format) {
            case table -> table.run();
            case json -> screen.json(data.get());
            case yaml -> screen.print(YamlText.writeTyped(Json.tree(data.get())).stripTrailing());
        }
    }

    /** Prints the items of a list, or a row for each. The header has the titles, separated by spaces. */
    public <T> void table(String header, List<T> items, Function<T, List<?>> row) {
        print(() -> items, () -> screen.table(header, items.stream().map(row)));
    }

    /** Prints one item of a stream: a line of JSON, or a YAML document. */
    public void next(Supplier<?> data, Runnable table) {
        switch (format) {
            case table -> table.run();
            case json -> screen.print(Json.tree(data.get()).toString());
            case yaml ->
                screen.print(
                        "---\n" + YamlText.writeTyped(Json.tree(data.get())).stripTrailing());
        }
    }
}
