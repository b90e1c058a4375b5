package meridian.edge.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a message table: the RFC section, the anomaly, the bytes, and the expected result. Symbols stand for
 * invisible characters, and {@code «x*9»} for repetition.
 */
record Case(String section, String name, String sent, String expected) {
    private static final String SIGNS = "␊␍␉␀␋␌␡";
    private static final String CHARACTERS = "\n\r\t\0\u000B\f\u007F";
    private static final Pattern MANY = Pattern.compile("«(.*?)\\*(\\d+)»");
    private static final String SEPARATOR = " \\| ";
    private static final int COLUMNS = 4;

    /** Skips blank lines and lines that begin with #. */
    static List<Case> in(String table) throws IOException {
        try (InputStream in = Objects.requireNonNull(Case.class.getResourceAsStream(table), table)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(Case::of)
                    .toList();
        }
    }

    private static Case of(String line) {
        String[] columns = line.split(SEPARATOR, COLUMNS);
        if (columns.length != COLUMNS) {
            throw new IllegalArgumentException("Not " + COLUMNS + " columns: " + line);
        }
        return new Case(columns[0].strip(), columns[1].strip(), columns[2], columns[3].strip());
    }

    /** Whether the gateway itself responds with a status. */
    boolean isRefused() {
        return expected.matches("\\d{3}");
    }

    static String bytes(String signs) {
        String text = MANY.matcher(signs)
                .replaceAll(many -> Matcher.quoteReplacement(many.group(1).repeat(Integer.parseInt(many.group(2)))));
        text = text.replace("⏎", "\r\n");
        for (int i = 0; i < SIGNS.length(); i++) {
            text = text.replace(SIGNS.charAt(i), CHARACTERS.charAt(i));
        }
        return text;
    }

    static String signs(String bytes) {
        String text = bytes.replace("\r\n", "⏎");
        for (int i = 0; i < SIGNS.length(); i++) {
            text = text.replace(CHARACTERS.charAt(i), SIGNS.charAt(i));
        }
        return text;
    }

    @Override
    public String toString() {
        return section + " " + name;
    }
}
