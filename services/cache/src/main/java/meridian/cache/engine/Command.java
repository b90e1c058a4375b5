package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A command definition.
 *
 * @param arity the argument count including the name; if negative, the minimum
 * @param keys which arguments are keys
 * @param summary its description
 */
public record Command(
        String name, Group group, int arity, Keys keys, Set<Flag> flags, String summary, Consumer<Call> handler) {
    /** The command group. */
    public enum Group {
        BITMAP,
        CONNECTION,
        GENERIC,
        GEO,
        HASH,
        HYPERLOGLOG,
        LIST,
        PUBSUB,
        SCRIPTING,
        SERVER,
        SET,
        SORTED_SET,
        STREAM,
        STRING,
        TRANSACTIONS,
        CLUSTER;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Command flags, checked before it runs. */
    public enum Flag {
        WRITE,
        READONLY,
        /** It may take memory. */
        DENYOOM,
        ADMIN,
        PUBSUB,
        NOSCRIPT,
        BLOCKING,
        /** Also allowed for unauthenticated clients. */
        NO_AUTH,
        /** Runs immediately in a transaction instead of being queued. */
        IMMEDIATE,
        MOVABLEKEYS
    }

    /** Finds the key positions among the arguments. */
    @FunctionalInterface
    public interface Keys {
        Keys NONE = _ -> new int[0];

        int[] find(byte[][] args);

        /** @param last if negative, counted from the end: -1 is the last argument */
        static Keys from(int first, int last, int step) {
            return args -> {
                int end = last < 0 ? args.length + last : Math.min(last, args.length - 1);
                int[] places = new int[end < first ? 0 : (end - first) / step + 1];
                for (int i = 0; i < places.length; i++) {
                    places[i] = first + i * step;
                }
                return places;
            };
        }

        /**
         * Keys that follow a numkeys argument at that index.
         *
         * @param before the indexes of other keys
         */
        static Keys counted(int place, int... before) {
            return args -> {
                Long count = place < args.length ? Numbers.parse(args[place]) : null;
                int found = count == null || count < 0 ? 0 : (int) Math.min(count, args.length - place - 1L);
                return IntStream.concat(Arrays.stream(before), IntStream.range(place + 1, place + 1 + found))
                        .toArray();
            };
        }

        /**
         * The first argument, and the one after each {@code STORE} or {@code STOREDIST}.
         *
         * @param options the place of the first option
         */
        static Keys withStore(int options) {
            return args -> {
                IntStream.Builder places = IntStream.builder().add(1);
                for (int i = options; i + 1 < args.length; i++) {
                    switch (new String(args[i], StandardCharsets.UTF_8).toLowerCase(Locale.ROOT)) {
                        case "store", "storedist" -> places.add(++i);
                        case "by", "get" -> i++;
                        default -> {}
                    }
                }
                return places.build().toArray();
            };
        }
    }

    /** Defines commands of one group. */
    public record Definitions(Group group) {
        /** One that reads the key after its name. */
        public Command read(String name, int arity, String summary, Consumer<Call> handler) {
            return read(name, arity, Keys.from(1, 1, 1), summary, handler);
        }

        public Command read(String name, int arity, Keys keys, String summary, Consumer<Call> handler) {
            return new Command(name, group, arity, keys, EnumSet.of(Flag.READONLY), summary, handler);
        }

        /** One that changes the key after its name. */
        public Command write(String name, int arity, String summary, Consumer<Call> handler) {
            return write(name, arity, Keys.from(1, 1, 1), summary, handler);
        }

        public Command write(String name, int arity, Keys keys, String summary, Consumer<Call> handler) {
            return new Command(name, group, arity, keys, EnumSet.of(Flag.WRITE, Flag.DENYOOM), summary, handler);
        }

        /** One that changes the key after its name, and can only make it smaller. */
        public Command shrink(String name, int arity, String summary, Consumer<Call> handler) {
            return shrink(name, arity, Keys.from(1, 1, 1), summary, handler);
        }

        public Command shrink(String name, int arity, Keys keys, String summary, Consumer<Call> handler) {
            return new Command(name, group, arity, keys, EnumSet.of(Flag.WRITE), summary, handler);
        }

        /** One without keys. */
        public Command other(String name, int arity, String summary, Consumer<Call> handler, Flag... flags) {
            Set<Flag> all = EnumSet.noneOf(Flag.class);
            all.addAll(List.of(flags));
            return new Command(name, group, arity, Keys.NONE, all, summary, handler);
        }
    }

    public Command with(Flag... more) {
        Set<Flag> all = EnumSet.noneOf(Flag.class);
        all.addAll(flags);
        all.addAll(List.of(more));
        return new Command(name, group, arity, keys, all, summary, handler);
    }

    public boolean is(Flag flag) {
        return flags.contains(flag);
    }

    public boolean takes(int args) {
        return arity < 0 ? args >= -arity : args == arity;
    }
}
