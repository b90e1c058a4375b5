package meridian.command;

import java.io.Console;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.Json;

/**
 * A command's output: results go to stdout, diagnostics to stderr.
 *
 * @param command the command name that users type, for use in hints
 * @param raw the stream below {@code out}, if that has one
 */
public record Screen(PrintWriter out, PrintWriter err, String command, Optional<PrintStream> raw) {
    /** The name in a repository clone, as used in all messages. */
    public static final String COMMAND = "./meridian";

    public Screen(PrintWriter out, PrintWriter err) {
        this(out, err, COMMAND);
    }

    public Screen(PrintWriter out, PrintWriter err, String command) {
        this(out, err, command, Optional.empty());
    }

    /** Writes bytes that need not be text. Returns false if nothing reads them any more. */
    public boolean write(byte[] bytes) {
        if (raw.isPresent()) {
            raw.get().writeBytes(bytes);
            return !raw.get().checkError();
        }
        out.print(new String(bytes, StandardCharsets.UTF_8));
        return !out.checkError();
    }

    public void print(String line) {
        out.println(line);
        out.flush();
    }

    public void remark(String line) {
        err.println(line.replace(COMMAND, command));
        err.flush();
    }

    /** Creates a progress bar on standard error, which is animated only on an interactive terminal. */
    public ProgressBar progressBar() {
        return new ProgressBar(err, terminal().isPresent());
    }

    /** Returns the terminal, if both standard input and standard output are one. */
    static Optional<Console> terminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }

    /** Asks a question on the terminal. Without one the answer is no. */
    public boolean confirm(String question) {
        Optional<String> answer = terminal().map(console -> console.readLine("%s [y/N] ", question));
        return answer.isPresent() && answer.get().strip().matches("(?i)y(es)?");
    }

    public void json(Object value) {
        print(Json.tree(value).toPrettyString());
    }

    /** @param header the titles, separated by spaces */
    public void table(String header, Stream<? extends List<?>> rows) {
        table(Stream.concat(
                        Stream.of(List.of(header.split(" "))),
                        rows.map(row -> row.stream().map(String::valueOf).toList()))
                .toList());
    }

    /** Prints aligned columns; the first row is the header. */
    public void table(List<List<String>> cells) {
        List<List<String>> rows = cells.stream()
                .map(row -> row.stream().map(Text::printable).toList())
                .toList();
        int columns = rows.getFirst().size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], Text.width(row.get(i)));
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] - Text.width(row.get(i)) + 2);
            }
            out.println(line.toString().stripTrailing());
        }
        out.flush();
    }
}
