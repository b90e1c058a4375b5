package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.cache.cli.RespClient;
import meridian.server.Refusal;

/** Moves the keys with a prefix out of the shared cache. No client can use them meanwhile, and it can be repeated after a failure. */
record KeyMove(LocalClient shared, String prefix) {
    private static final int DATABASES = 16;
    private static final long BATCH_BYTES = 1 << 20;

    /** @param target empty to only delete them */
    void run(Optional<LocalClient> target) {
        for (int database = 0; database < DATABASES; database++) {
            String cursor = "0";
            do {
                List<?> page = (List<?>) execute(
                                shared,
                                database,
                                Stream.of(List.of("SCAN", cursor, "MATCH", prefix + "*", "COUNT", "500")))
                        .getFirst();
                cursor = text(page.getFirst());
                move(
                        database,
                        ((List<?>) page.getLast()).stream().map(KeyMove::text).toList(),
                        target);
            } while (!cursor.equals("0"));
        }
    }

    /** Moves the keys together, unless they are too large for that. */
    private void move(int database, List<String> keys, Optional<LocalClient> target) {
        if (keys.size() > 1 && bytes(database, keys) > BATCH_BYTES) {
            move(database, keys.subList(0, keys.size() / 2), target);
            move(database, keys.subList(keys.size() / 2, keys.size()), target);
        } else if (!keys.isEmpty()) {
            target.ifPresent(to -> copy(database, keys, to));
            execute(shared, database, keys.stream().map(key -> List.of("DEL", key)));
        }
    }

    private long bytes(int database, List<String> keys) {
        return execute(shared, database, keys.stream().map(key -> List.of("MEMORY", "USAGE", key))).stream()
                .filter(reply -> !reply.equals(RespClient.NOTHING))
                .mapToLong(reply -> Long.parseLong(text(reply)))
                .sum();
    }

    private void copy(int database, List<String> keys, LocalClient target) {
        List<Object> expiries = execute(shared, database, keys.stream().map(key -> List.of("PEXPIRETIME", key)));
        List<Object> values = execute(shared, database, keys.stream().map(key -> List.of("DUMP", key)));
        execute(
                target,
                database,
                IntStream.range(0, keys.size())
                        .filter(i -> !values.get(i).equals(RespClient.NOTHING))
                        .mapToObj(i -> List.of(
                                "RESTORE",
                                keys.get(i),
                                Long.toString(Math.max(0, Long.parseLong(text(expiries.get(i))))),
                                text(values.get(i)),
                                "ABSTTL")));
    }

    private static String text(Object reply) {
        return reply.toString().substring(1);
    }

    /** A key that the target has already is from an earlier attempt. */
    static List<Object> execute(LocalClient client, int database, Stream<List<String>> commands) {
        List<Object> replies = client.execute(
                Caller.NODE,
                Stream.concat(Stream.of(List.of("SELECT", Integer.toString(database))), commands)
                        .toList());
        for (Object reply : replies) {
            if (reply instanceof String error && error.startsWith("-") && !error.startsWith("-BUSYKEY")) {
                throw new Refusal(REFUSED, "Failed to move the keys of an application: " + text(error));
            }
        }
        return replies.subList(1, replies.size());
    }
}
