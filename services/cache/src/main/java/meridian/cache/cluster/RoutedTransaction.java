package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.cache.engine.Args;
import meridian.cache.engine.Command;

/**
 * A routed client's WATCH and MULTI state. All keys must be in one slot, so that one shard can run it; commands queued
 * before that shard is known wait here.
 */
final class RoutedTransaction {
    private static final int NONE = -1;

    /** Their result would be wrong if only the transaction's shard ran them. */
    private static final Set<String> ON_ALL_SHARDS =
            Set.of("bgrewriteaof", "config", "dbsize", "flushall", "flushdb", "keys", "randomkey", "scan", "swapdb");

    private final Supplier<KeySlots> slots;
    private final Sender sender;
    private final List<byte[][]> early = new ArrayList<>();
    private long earlyBytes;
    private int watched = NONE;
    private int slot = NONE;
    private boolean open;
    private boolean begun;
    private boolean spoiled;

    /** Access to the shards and the client. A boolean result is whether the shard has a primary. */
    interface Sender {
        boolean canRequest(int shard);

        /** Sends it and discards the reply. */
        void ignore(int shard, byte[]... args);

        boolean forward(int shard, byte[][] args);

        /** Passes on a pending {@code CLIENT CACHING}. */
        void sendCaching(IntStream shards);

        void send(String line);
    }

    RoutedTransaction(Supplier<KeySlots> slots, Sender sender) {
        this.slots = slots;
        this.sender = sender;
    }

    boolean isOpen() {
        return open;
    }

    /** Whether a shard holds state for it. */
    boolean holdsSession() {
        return open || watched != NONE;
    }

    long heldBytes() {
        return earlyBytes;
    }

    void corrupt() {
        spoiled = open;
    }

    void begin() {
        if (open) {
            sender.send("-ERR MULTI calls can not be nested");
        } else {
            open = true;
            sender.send("+OK");
        }
    }

    /** The first shard if any would do. */
    private int shard() {
        return slots.get().shard(slot != NONE ? slot : Math.max(watched, 0));
    }

    boolean watch(Command command, byte[][] args) {
        Set<Integer> slots = Arrays.stream(command.keys().find(args))
                .mapToObj(key -> this.slots.get().slot(args[key]))
                .collect(Collectors.toSet());
        if (open) {
            sender.send("-ERR " + command.name().toUpperCase(Locale.ROOT) + " inside MULTI is not allowed");
            return true;
        }
        if (slots.isEmpty()) {
            int shard = shard();
            end();
            return sender.forward(shard, args);
        }
        int next = slots.iterator().next();
        if (slots.size() > 1 || (watched != NONE && watched != next)) {
            sender.send("-" + Route.CROSSES);
            return true;
        }
        watched = next;
        return sender.forward(shard(), args);
    }

    /** Makes EXEC fail. */
    void refuse(Command command) {
        sender.send("-ERR " + command.name().toUpperCase(Locale.ROOT)
                + " inside MULTI is not supported in a sharded cache");
        spoiled = true;
    }

    boolean queue(Command command, byte[][] args) {
        if (slots.get().listed() > 1 && ON_ALL_SHARDS.contains(command.name())) {
            refuse(command);
            return true;
        }
        int[] keys = command.keys().find(args);
        if (keys.length == 0 && !begun) {
            early.add(args);
            earlyBytes += Args.bytes(args);
            sender.send("+QUEUED");
            return true;
        }
        for (int key : keys) {
            int next = this.slots.get().slot(args[key]);
            if ((slot != NONE && slot != next) || (watched != NONE && watched != next)) {
                sender.send("-" + Route.CROSSES);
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
            if (!sender.canRequest(shard)) {
                return false;
            }
            sender.sendCaching(IntStream.of(shard));
            sender.ignore(shard, Args.of("multi"));
            early.forEach(args -> sender.ignore(shard, args));
            begun = true;
        }
        return true;
    }

    /** @param runs true for EXEC, false for DISCARD */
    boolean end(byte[][] args, boolean runs) {
        if (!open) {
            sender.send("-ERR " + (runs ? "EXEC" : "DISCARD") + " without MULTI");
            return true;
        }
        if (!beginThere()) {
            return false;
        }
        if (spoiled && runs) {
            sender.ignore(shard(), Args.of("discard"));
            sender.send("-EXECABORT Transaction discarded because of previous errors.");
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
