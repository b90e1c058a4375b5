package meridian.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The saved inputs of a target: the file {@code NAME.inputs} beside its class has one per line, with the escapes {@code
 * \n}, {@code \r} and {@code \xNN}. A line that begins with {@code #} is a comment.
 *
 * <p>In any input, {@code <<text*1000>>} stands for the text repeated, with each {@code #} in it replaced by a counter. So
 * the fuzzer reaches long and deeply nested inputs by changing short ones.
 */
final class Inputs {
    private static final int EXPANDED_BYTES_MAX = 64 << 10;
    private static final Pattern ESCAPE = Pattern.compile("\\\\(n|r|x\\p{XDigit}{2})");
    private static final Pattern UNPRINTABLE = Pattern.compile("^#|[^ -~]|\\\\| \\z");
    private static final Pattern REPETITION = Pattern.compile("<<([^<]{1,80}?)\\*(\\d{1,5})>>");

    private Inputs() {}

    static List<byte[]> saved(Class<?> target) {
        String name = target.getSimpleName() + ".inputs";
        try (InputStream file = Objects.requireNonNull(target.getResourceAsStream(name), name)) {
            return new String(file.readAllBytes(), ISO_8859_1)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(Inputs::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] parse(String line) {
        return ESCAPE.matcher(line)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group(1)) {
                            case "n" -> "\n";
                            case "r" -> "\r";
                            case String hex -> Character.toString(HexFormat.fromHexDigits(hex, 1, 3));
                        }))
                .getBytes(ISO_8859_1);
    }

    static String line(byte[] input) {
        return UNPRINTABLE.matcher(new String(input, ISO_8859_1)).replaceAll(found -> switch (found.group()) {
            case "\n" -> "\\\\n";
            case "\r" -> "\\\\r";
            case String other -> "\\\\x" + HexFormat.of().toHexDigits((byte) other.charAt(0));
        });
    }

    /** Repetitions end early where the result would exceed 64 KiB. */
    static byte[] expand(byte[] input) {
        StringBuilder expanded = new StringBuilder();
        Matcher repetition = REPETITION.matcher(new String(input, ISO_8859_1));
        while (repetition.find()) {
            repetition.appendReplacement(expanded, "");
            int count = Integer.parseInt(repetition.group(2));
            for (int i = 0; i < count && expanded.length() + input.length < EXPANDED_BYTES_MAX; i++) {
                expanded.append(repetition.group(1).replace("#", Integer.toString(i)));
            }
        }
        return repetition.appendTail(expanded).toString().getBytes(ISO_8859_1);
    }
}
