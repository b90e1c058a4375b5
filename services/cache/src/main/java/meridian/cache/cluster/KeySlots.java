package meridian.cache.cluster;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.access.Caller;
import meridian.base.KeyRange;
import meridian.cache.command.RequiredPermission;
import meridian.cache.engine.Command;
import meridian.cache.engine.Slot;

/**
 * Maps one client's keys to slots and shards. The cache of each application is one more slot and shard, after those of the shared cache.
 *
 * @param listed the number of shards that get the commands without keys, such as SCAN. The others are of applications that the client cannot read
 */
record KeySlots(CacheCluster shared, List<ApplicationCache> applications, int listed, Caller caller) {
    static final String DOWN = "CLUSTERDOWN no node in the residency of some keys is reachable";

    static KeySlots of(CacheCluster shared, List<ApplicationCache> applications, Caller caller) {
        Predicate<ApplicationCache> isListed = each ->
                each.refusal().get().isEmpty() && shared.around().rules().mayReadAll(caller, each.prefix());
        List<ApplicationCache> ordered =
                new ArrayList<>(applications.stream().filter(isListed).toList());
        int listed = shared.caches().size() + ordered.size();
        ordered.addAll(
                applications.stream().filter(each -> !ordered.contains(each)).toList());
        return new KeySlots(shared, ordered, listed, caller);
    }

    int shards() {
        return shared.caches().size() + applications.size();
    }

    /** A single shard has a single slot, so that any of its keys can be used together. */
    int slot(byte[] key) {
        for (int i = 0; i < applications.size(); i++) {
            if (applications.get(i).has(key)) {
                return Slot.COUNT + i;
            }
        }
        return shared.caches().size() == 1 && !shared.redirects() ? 0 : Slot.of(key);
    }

    int shard(int slot) {
        return slot < Slot.COUNT
                ? Slot.shard(slot, shared.caches().size())
                : shared.caches().size() + slot - Slot.COUNT;
    }

    /** Returns the error for a command with a key that this node may not or cannot serve. */
    Optional<String> refusal(Command command, byte[][] args) {
        for (int key : applications.isEmpty() ? new int[0] : command.keys().find(args)) {
            int slot = slot(args[key]);
            Optional<String> error = slot < Slot.COUNT
                    ? Optional.empty()
                    : applications.get(slot - Slot.COUNT).error();
            if (error.isPresent()) {
                return error;
            }
        }
        return applications.isEmpty()
                ? Optional.empty()
                : searchedKeys(command, args).flatMap(this::strictRefusal);
    }

    /** Returns the range that a command lists, counts or deletes without naming the keys. */
    private static Optional<KeyRange> searchedKeys(Command command, byte[][] args) {
        return switch (command.name()) {
            case "dbsize", "flushall", "flushdb", "swapdb" -> Optional.of(KeyRange.ALL);
            case "keys" -> Optional.of(RequiredPermission.matching(args[1]));
            case "scan" -> {
                KeyRange range = KeyRange.ALL;
                for (int i = 2; i + 1 < args.length; i += 2) {
                    if (new String(args[i], StandardCharsets.US_ASCII).equalsIgnoreCase("match")) {
                        range = RequiredPermission.matching(args[i + 1]);
                    }
                }
                yield Optional.of(range);
            }
            default -> Optional.empty();
        };
    }

    /** Without the keys of a strict residency, such a command would succeed with a wrong result. */
    private Optional<String> strictRefusal(KeyRange searched) {
        return applications.stream()
                .filter(each ->
                        !KeyRange.prefix(each.prefix()).intersect(searched).isEmpty())
                .filter(each -> shared.around().rules().mayReadAll(caller, each.prefix()))
                .flatMap(each -> each.refusal().get().stream())
                .findFirst()
                .map("NOPERM "::concat);
    }

    boolean isDown(int shard) {
        return shard >= shared.caches().size()
                && applications.get(shard - shared.caches().size()).isDown().getAsBoolean();
    }

    /** Returns nothing while the shard cannot serve. */
    Optional<ClientHandler> open(int shard, Session.Line client, Caller caller) {
        if (shard < shared.caches().size()) {
            return shared.open(shard, client, caller);
        }
        ApplicationCache application = applications.get(shard - shared.caches().size());
        application.cluster().use();
        return application.isOpen().getAsBoolean() ? application.cluster().open(0, client, caller) : Optional.empty();
    }
}
