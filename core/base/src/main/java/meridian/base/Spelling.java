package meridian.base;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests corrections for misspelled words. */
public final class Spelling {
    /** At a greater edit distance it is another word, not a typo. */
    private static final int SLIPS_MAX = 3;

    /** The distance takes quadratic time. */
    private static final int LENGTH_MAX = 100;

    private Spelling() {}

    /** The closest known word, if it is within typo distance. */
    public static Optional<String> closest(String word, Collection<String> known) {
        return known.stream()
                .filter(other -> word.length() <= LENGTH_MAX && Math.abs(other.length() - word.length()) <= SLIPS_MAX)
                .filter(other -> distance(word, other) <= Math.min(SLIPS_MAX, word.length() / 2))
                .min(Comparator.comparingInt(other -> distance(word, other)));
    }

    /** An error message, with a suggestion if there is one. */
    public static String unknown(String what, String name, Collection<String> known) {
        return "There is no " + what + " \"" + name + "\"."
                + closest(name, known)
                        .map(meant -> " Did you mean \"" + meant + "\"?")
                        .orElse("");
    }

    /** The Levenshtein distance. */
    static int distance(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j <= other.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
