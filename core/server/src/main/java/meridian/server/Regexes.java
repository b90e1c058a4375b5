package meridian.server;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.regex.MatchResult;

/**
 * Compiles the regular expressions that users write, with RE2. It takes linear time and constant stack space for any text; the
 * JDK's engine takes neither.
 */
public final class Regexes {
    private static final int LENGTH_MAX = 1000;

    /** Limits the size of the compiled program, and so the steps for each character of a text. */
    private static final int SIZE_MAX = 2000;

    /** A count, and what precedes it if that may be the end of more than one character's expression. */
    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("(\\)|\\\\E)?\\{(?:\\d++,(?=\\d))?(\\d{1,4}),?}");

    /** RE2/J 1.8 never finishes folding the case of some characters, such as U+1C80. */
    private static final java.util.regex.Pattern FOLDS_UNICODE =
            java.util.regex.Pattern.compile("(?s)(?=.*\\(\\?[a-zA-Z]*i).*(\\P{ASCII}|\\\\[xpP]).*");

    private Regexes() {}

    /** @throws IllegalArgumentException if it is invalid or too large */
    public static Pattern compile(String regex) {
        if (regex.length() > LENGTH_MAX || size(regex) > SIZE_MAX) {
            throw new IllegalArgumentException("the regular expression is too large");
        }
        if (FOLDS_UNICODE.matcher(regex).matches()) {
            throw new IllegalArgumentException("a case-insensitive regular expression must be ASCII");
        }
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getDescription(), e);
        }
    }

    /** Returns the most instructions that compiling the text can produce. */
    public static int sizeIfCompiled(String text) {
        return text.length() > LENGTH_MAX ? 0 : (int) Math.min(size(text), SIZE_MAX);
    }

    /** Groups may be nested, so their counts multiply. */
    private static double size(String regex) {
        double size = regex.length();
        double factor = 1;
        for (MatchResult repetition : REPETITION.matcher(regex).results().toList()) {
            int count = Math.max(1, Integer.parseInt(repetition.group(2)));
            if (repetition.group(1) == null) {
                size += count;
            } else {
                factor *= count;
            }
        }
        return size * factor;
    }
}
