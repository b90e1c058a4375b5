package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.cache.engine.Command.Flag;
import org.jspecify.annotations.Nullable;

/** Checks a command's name and arity, and whether a subscribed client may send it. The errors are those of Redis. */
final class CommandSyntax {
    private static final int SHOWN_MAX = 128;

    private CommandSyntax() {}

    static Optional<String> error(Client client, @Nullable Command command, byte[][] args) {
        if (command == null) {
            String arguments = Arrays.stream(args)
                    .skip(1)
                    .map(word -> "'" + shown(word) + "' ")
                    .limit(SHOWN_MAX)
                    .collect(Collectors.joining());
            return Optional.of("ERR unknown command '" + shown(args[0]) + "', with args beginning with: "
                    + arguments.substring(0, Math.min(arguments.length(), SHOWN_MAX)));
        }
        if (!command.takes(args.length)) {
            return Optional.of("ERR wrong number of arguments for '" + command.name() + "' command");
        }
        if (!client.isResp3() && client.isSubscribed() && !command.is(Flag.PUBSUB)) {
            return Optional.of("ERR Can't execute '" + command.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        return Optional.empty();
    }

    private static String shown(byte[] word) {
        return new String(word, 0, Math.min(word.length, SHOWN_MAX), StandardCharsets.UTF_8);
    }
}
