package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All commands by name. */
public final class CommandTable {
    private static final int NAME_MAX = 32;

    private final Map<String, Command> byName = new HashMap<>();
    private byte[] lastName = new byte[0];
    private @Nullable Command last;

    public CommandTable(List<Command> commands) {
        commands.forEach(command -> byName.put(command.name(), command));
    }

    /** Case-insensitive. Clients often repeat the same command. */
    public @Nullable Command find(byte[] name) {
        if (!Arrays.equals(name, lastName)) {
            last = name.length > NAME_MAX ? null : byName.get(lower(name));
            lastName = name;
        }
        return last;
    }

    private static String lower(byte[] name) {
        byte[] lower = name.clone();
        for (int i = 0; i < lower.length; i++) {
            if (lower[i] >= 'A' && lower[i] <= 'Z') {
                lower[i] = (byte) (lower[i] + 'a' - 'A');
            }
        }
        return new String(lower, StandardCharsets.ISO_8859_1);
    }

    public Optional<Command> find(String name) {
        return Optional.ofNullable(byName.get(name.toLowerCase(Locale.ROOT)));
    }

    public Collection<Command> all() {
        return new TreeMap<>(byName).values();
    }
}
