package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.cache.engine.Command;
import meridian.cache.engine.Slot;
import meridian.cache.engine.Args;

/**
 * What a client watches and queues. All of it has to be in one slot, so that one shard can do it; what is queued before it is known
 * which one that is, waits here.
 */
final class RoutedTransaction {
    private static final int NONE = -1;

    private final int shards;
    private final Sender sender;
    private final List<byte[][]> early = new ArrayList<>();
    private long earlyBytes;
    private int watched = NONE;
    private int slot = NONE;
    private boolean open;
    private boolean begun;
    private boolean spoiled;

    /** How shards and the client are reached. What returns a boolean says whether somebody serves the shard now. */
    interface Sender {
        boolean canAsk(int shard);

        /** Sends it without telling the client what is replied. */
        void ignore(int shard, byte[]... args);

        boolean forward(int shard, byte[][] args);

        void say(String line);
    }

    RoutedTransaction(int shards, Sender sender) {
        this.shards = shards;
        this.sender = sender;
    }

    boolean isOpen() {
        return open;
    }

    /** Does a shard know something of it? */
    boolean holdsSession() {
        return open || watched != NONE;
    }

    long heldBytes() {
        return earlyBytes;
    }

    void spoil() {
        spoiled = open;
    }

    void begin() {
        if (open) {
            sender.say("-ERR MULTI calls can not be nested");
        } else {
            open = true;
            sender.say("+OK");
        }
    }

    /** The first one if it could be anywhere. */
    private int shard() {
        return Slot.shard(slot != NONE ? slot : Math.max(watched, 0), shards);
    }

    boolean watch(Command command, byte[][] args) {
        Set<Integer> slots = Arrays.stream(command.keys().find(args))
                .mapToObj(key -> Slot.of(args[key]))
                .collect(Collectors.toSet());
        if (open) {
            sender.say("-ERR " + command.name().toUpperCase(Locale.ROOT) + " inside MULTI is not allowed");
            return true;
        }
        if (slots.isEmpty()) {
            int shard = shard();
            end();
            return sender.forward(shard, args);
        }
        int next = slots.iterator().next();
        if (slots.size() > 1 || (watched != NONE && watched != next)) {
            sender.say("-" + Route.CROSSES);
            return true;
        }
        watched = next;
        return sender.forward(shard(), args);
    }

    boolean queue(Command command, byte[][] args) {
        int[] keys = command.keys().find(args);
        if (keys.length == 0 && !begun) {
            early.add(args);
            earlyBytes += Args.bytes(args);
            sender.say("+QUEUED");
            return true;
        }
        for (int key : keys) {
            int next = Slot.of(args[key]);
            if ((slot != NONE && slot != next) || (watched != NONE && watched != next)) {
                sender.say("-" + Route.CROSSES);
                spoiled = true;
                return true;
            }
            slot = next;
        }
        return beginThere() && sender.forward(shard(), args);
    }

    private boolean beginThere() {
        int shard = shard();
        if (!begun) {
            if (!sender.canAsk(shard)) {
                return false;
            }
            sender.ignore(shard, Args.of("multi"));
            early.forEach(args -> sender.ignore(shard, args));
            begun = true;
        }
        return true;
    }

    /** @param runs is it to be done, and not forgotten? */
    boolean end(byte[][] args, boolean runs) {
        if (!open) {
            sender.say("-ERR " + (runs ? "EXEC" : "DISCARD") + " without MULTI");
            return true;
        }
        if (!beginThere()) {
            return false;
        }
        if (spoiled && runs) {
            sender.ignore(shard(), Args.of("discard"));
            sender.say("-EXECABORT Transaction discarded because of previous errors.");
        } else {
            sender.forward(shard(), args);
        }
        end();
        return true;
    }

    void end() {
        early.clear();
        earlyBytes = 0;
        watched = NONE;
        slot = NONE;
        open = false;
        begun = false;
        spoiled = false;
    }
}
