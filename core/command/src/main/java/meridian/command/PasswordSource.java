package meridian.command;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads passwords from the environment, a terminal prompt, or the next input line. Never from the command line, which
 * all local users can see.
 */
public record PasswordSource(Function<String, Optional<String>> environment, InputStream input) {
    /** For the user that a command runs as. */
    public static final String OWN = "MERIDIAN_PASSWORD";

    /** For the user whose password is set. */
    public static final String NEW = "MERIDIAN_NEW_PASSWORD";

    /** For programs that have a token. */
    public static final String TOKEN = "MERIDIAN_TOKEN";

    public static final Set<String> VARIABLES = Set.of(OWN, NEW, TOKEN);

    public Optional<String> token() {
        Optional<String> token = environment.apply(TOKEN).filter(text -> !text.isEmpty());
        if (token.isPresent() && token.get().chars().anyMatch(Character::isISOControl)) {
            throw new Failure(
                    TOKEN + " contains a line break or another control character: set it to the token alone.");
        }
        return token;
    }

    public String own(String user) {
        return environment.apply(OWN).orElseGet(() -> request("Password of " + user + ": ", OWN));
    }

    /** Prompts twice on a terminal. */
    public String fresh(String user) {
        return environment.apply(NEW).orElseGet(() -> {
            String first = request("New password of " + user + ": ", NEW);
            if (Screen.terminal().isPresent() && !first.equals(request("Repeat password: ", NEW))) {
                throw new Failure("The passwords do not match. Nothing was changed.");
            }
            return first;
        });
    }

    /** Reads a secret that may have several lines: from a terminal prompt, or else all of the input, without its last line break. */
    public String secret(String prompt, int bytesMax) {
        return Screen.terminal().map(console -> fromTerminal(console, prompt)).orElseGet(() -> {
            try {
                byte[] value = input.readNBytes(bytesMax + 1);
                if (value.length > bytesMax) {
                    throw new Failure("The value has more than " + bytesMax + " bytes.");
                }
                return StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(value))
                        .toString()
                        .replaceFirst("\r?\n\\z", "");
            } catch (IOException e) {
                throw new Failure("The value is not a text in UTF-8: encode it, for example in Base64.", e);
            }
        });
    }

    private String request(String prompt, String variable) {
        String response =
                Screen.terminal().map(console -> fromTerminal(console, prompt)).orElseGet(this::fromInput);
        if (response.isEmpty()) {
            throw new Failure("No password was given: set " + variable + ", or type it at the prompt.");
        }
        return response;
    }

    private static String fromTerminal(Console console, String prompt) {
        char[] typed = console.readPassword("%s", prompt);
        if (typed == null) {
            return "";
        }
        String password = new String(typed);
        Arrays.fill(typed, ' ');
        return password;
    }

    /** Reads only this line, leaving the rest for the next reader. */
    private String fromInput() {
        try {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = input.read(); next >= 0 && next != '\n'; next = input.read()) {
                line.write(next);
            }
            return line.toString(StandardCharsets.UTF_8).replaceFirst("\r$", "");
        } catch (IOException e) {
            throw new UncheckedIOException("the password could not be read", e);
        }
    }
}
