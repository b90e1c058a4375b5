package meridian.cache.durable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.cache.data.Keyspace;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.Database;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;

/** A temporary cache with only the rows of one request, so that durable keys support the same commands as others. */
final class Sandbox implements AccessRules {
    private static final long MEMORY = 16 << 20;
    private static final Set<String> KEYLESS = Set.of("publish", "time", "ping", "echo");
    private static final Set<String> BETWEEN_DATABASES = Set.of("move", "copy");

    private final Cache cache;
    private final AccessRules rules;
    private List<Row> rows = List.of();

    /**
     * @param reply to the last command
     * @param messages to be published once the rows are written
     */
    record Outcome(List<Row> rows, Bytes reply, List<Message> messages) {}

    record Message(Bytes channel, Bytes text) {}

    Sandbox(CommandTable commands, AccessRules rules, Environment ports) {
        this.rules = rules;
        this.cache =
                new Cache(commands, new Settings(MEMORY, Eviction.NOEVICTION), this, ports.clock(), ports.randomness());
    }

    Outcome run(Client asker, List<byte[][]> commands, List<Row> before) {
        List<Message> messages = new ArrayList<>();
        cache.broadcast((channel, text) -> messages.add(new Message(Bytes.wrap(channel), Bytes.wrap(text))));
        Database database = cache.database(0);
        Client client = cache.connect(new DiscardingOutlet());
        client.setCaller(asker.caller());
        client.speak(asker.isResp3());
        rows = before;
        try {
            cache.tick();
            before.stream()
                    .filter(row -> !row.packed().isEmpty())
                    .forEach(row -> database.unpack(row.key(), row.packed().array(), row.end()));
            // A set that is only read may be serialized in a different order.
            List<Row> loaded = pack(before, database);
            for (byte[][] args : commands) {
                client.renew();
                cache.run(client, args);
            }
            cache.abort(client, "ERR too many clients are waiting for durable keys: try again");
            List<Row> after = pack(before, database);
            return new Outcome(
                    after.equals(loaded) ? before : after,
                    Bytes.wrap(client.reply().written()),
                    messages);
        } finally {
            before.forEach(row -> database.keys().remove(row.key()));
            cache.disconnect(client);
        }
    }

    private static List<Row> pack(List<Row> rows, Database database) {
        return rows.stream().map(row -> pack(row, database)).toList();
    }

    private static Row pack(Row row, Database database) {
        long address = database.peek(row.key());
        if (address == Keyspace.NONE) {
            return new Row(row.name(), Bytes.EMPTY, Keyspace.NEVER, row.revision());
        }
        return new Row(
                row.name(),
                Bytes.wrap(ValueCodec.write(database.keys(), address)),
                database.keys().end(address),
                row.revision());
    }

    @Override
    public Optional<String> refusal(Client client, Command command, byte[][] args) {
        int[] keys = command.keys().find(args);
        boolean within = keys.length == 0
                ? command.group() == Command.Group.TRANSACTIONS || KEYLESS.contains(command.name())
                : !BETWEEN_DATABASES.contains(command.name())
                        && Arrays.stream(keys).allMatch(place -> has(args[place]));
        return within
                ? rules.refusal(client, command, args)
                : Optional.of("ERR '" + command.name() + "' reaches beyond the durable keys that were named");
    }

    private boolean has(byte[] key) {
        return rows.stream().anyMatch(row -> Arrays.equals(row.key(), key));
    }

    @Override
    public boolean isUnauthenticated(Caller caller, boolean local) {
        return rules.isUnauthenticated(caller, local);
    }

    @Override
    public void login(Client client, String user, String secret, Consumer<Caller> accepted, Consumer<String> failed) {
        failed.accept(WRONG_PASSWORD);
    }
}
