package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The clients that have run {@code MONITOR}. Each gets the commands that it would be allowed to run. */
final class Monitors {
    private static final int LINE_LENGTH_MAX = 64 << 10;
    private static final String ESCAPED = "\"\\\n\r\t\007\b";
    private static final Set<String> SECRET_COMMANDS = Set.of("auth", "hello", "acl", "migrate");
    private static final Set<String> SECRET_SETTINGS = Set.of("requirepass", "masterauth");
    private static final String ESCAPES = "\"\\nrtab";

    private final Set<Client> clients = new LinkedHashSet<>();
    private final Outbox outbox;
    private final AccessRules rules;

    Monitors(Outbox outbox, AccessRules rules) {
        this.outbox = outbox;
        this.rules = rules;
    }

    void add(Client client) {
        clients.add(client);
    }

    void remove(Client client) {
        clients.remove(client);
    }

    void feed(Call call, Command command, boolean inScript) {
        if (clients.isEmpty() || command.is(Command.Flag.ADMIN)) {
            return;
        }
        Command monitor = call.cache().commands().find("monitor").orElseThrow();
        String line = format(call, inScript);
        for (Client client : clients) {
            if (rules.allows(client, monitor, Args.of("monitor")) && rules.allows(client, command, call.args())) {
                outbox.push(client, line.length(), reply -> reply.simple(line));
            }
        }
    }

    private static String format(Call call, boolean inScript) {
        long now = call.cache().now();
        StringBuilder line = new StringBuilder(String.format(
                Locale.ROOT,
                "%d.%03d000 [%d %s]",
                now / 1000,
                now % 1000,
                call.db().number(),
                inScript ? "lua" : call.client().outlet().origin().address()));
        for (byte[] arg : redact(call.args())) {
            line.append(" \"");
            for (int i = 0; i < arg.length && line.length() < LINE_LENGTH_MAX; i++) {
                escape(arg[i], line);
            }
            line.append('"');
            if (line.length() >= LINE_LENGTH_MAX) {
                return line + " \"...\"";
            }
        }
        return line.toString();
    }

    private static void escape(byte next, StringBuilder line) {
        int special = ESCAPED.indexOf(next);
        if (special >= 0) {
            line.append('\\').append(ESCAPES.charAt(special));
        } else if (next >= ' ' && next <= '~') {
            line.append((char) next);
        } else {
            line.append("\\x").append(HexFormat.of().toHexDigits(next));
        }
    }

    /** Without the arguments of the commands that carry passwords. */
    static byte[][] redact(byte[][] args) {
        String name = lowerCase(args[0]);
        boolean isSecret = name.equals("config")
                ? Stream.of(args).map(Monitors::lowerCase).anyMatch(SECRET_SETTINGS::contains)
                : SECRET_COMMANDS.contains(name);
        return isSecret && args.length > 1 ? Args.of(args[0], "(redacted)") : args;
    }

    private static String lowerCase(byte[] arg) {
        return new String(arg, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
    }
}
