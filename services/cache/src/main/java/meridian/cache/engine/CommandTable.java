package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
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
    private static final int LOWER_CASE_BIT = 'a' - 'A';

    private final Map<String, Command> byName = new HashMap<>();

    /** A hash table with linear probing, so that a lookup by bytes allocates nothing. */
    private final @Nullable Command[] slots;

    public CommandTable(List<Command> commands) {
        commands.forEach(command -> byName.put(command.name(), command));
        slots = new Command[Integer.highestOneBit(commands.size()) * 8];
        byName.forEach((name, command) -> slots[slot(name.getBytes(StandardCharsets.US_ASCII))] = command);
    }

    /** Case-insensitive. For any thread. */
    public @Nullable Command find(byte[] name) {
        return name.length > NAME_MAX ? null : slots[slot(name)];
    }

    /** The command's slot, or else a free one. */
    private int slot(byte[] name) {
        int hash = 0;
        for (byte letter : name) {
            hash = 31 * hash + (letter | LOWER_CASE_BIT);
        }
        while (true) {
            int slot = hash++ & (slots.length - 1);
            Command command = slots[slot];
            if (command == null || matches(command.name(), name)) {
                return slot;
            }
        }
    }

    private static boolean matches(String lowerCase, byte[] name) {
        boolean same = lowerCase.length() == name.length;
        for (int i = 0; same && i < name.length; i++) {
            same = lowerCase.charAt(i) == (name[i] >= 'A' && name[i] <= 'Z' ? name[i] | LOWER_CASE_BIT : name[i]);
        }
        return same;
    }

    public Optional<Command> find(String name) {
        return Optional.ofNullable(byName.get(name.toLowerCase(Locale.ROOT)));
    }

    public Collection<Command> all() {
        return new TreeMap<>(byName).values();
    }
}
