package meridian.cache.command;

import java.util.List;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Pattern;
import meridian.cache.engine.PubSub;
import meridian.cache.engine.PubSub.Kind;
import meridian.cache.engine.PubSub.Topic;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** Pub/sub commands. */
final class PubSubCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.PUBSUB);

    static final List<Command> ALL = List.of(
            subscribe("subscribe", "Subscribes to channels.", Kind.CHANNEL),
            subscribe("psubscribe", "Subscribes to patterns.", Kind.PATTERN),
            subscribe("ssubscribe", "Subscribes to shard channels.", Kind.SHARD),
            unsubscribe("unsubscribe", "Unsubscribes from channels.", Kind.CHANNEL),
            unsubscribe("punsubscribe", "Unsubscribes from patterns.", Kind.PATTERN),
            unsubscribe("sunsubscribe", "Unsubscribes from shard channels.", Kind.SHARD),
            OF.other(
                    "publish",
                    3,
                    "Publishes a message to a channel.",
                    call -> call.reply().number(call.cache().publishEverywhere(call.word(1), call.word(2)))),
            OF.other(
                    "spublish",
                    3,
                    "Publishes a message to a shard channel.",
                    call -> call.reply().number(call.cache().publish(Kind.SHARD, call.word(1), call.word(2)))),
            OF.other("pubsub", -2, "Inspects channels and subscribers.", PubSubCommands::info));

    private PubSubCommands() {}

    private static Command subscribe(String name, String summary, Kind kind) {
        return OF.other(
                name,
                -2,
                summary,
                call -> {
                    for (byte[] each : call.from(1)) {
                        call.cache().topics().subscribe(call.client(), new Topic(kind, each));
                        confirm(call, name, kind, each);
                    }
                },
                Flag.PUBSUB,
                Flag.NOSCRIPT);
    }

    private static Command unsubscribe(String name, String summary, Kind kind) {
        return OF.other(
                name,
                -1,
                summary,
                call -> {
                    PubSub topics = call.cache().topics();
                    List<byte[]> names = call.count() > 1
                            ? call.from(1)
                            : topics.of(call.client(), kind).stream()
                                    .map(Topic::name)
                                    .toList();
                    for (byte[] each : names) {
                        topics.unsubscribe(call.client(), new Topic(kind, each));
                        confirm(call, name, kind, each);
                    }
                    if (names.isEmpty()) {
                        confirm(call, name, kind, null);
                    }
                },
                Flag.PUBSUB,
                Flag.NOSCRIPT);
    }

    private static void confirm(Call call, String what, Kind kind, byte @Nullable [] name) {
        Reply reply = call.reply();
        reply.push(3);
        reply.bulk(what);
        reply.bulkOrNull(name);
        reply.number(call.cache().topics().count(call.client(), kind));
    }

    private static void info(Call call) {
        PubSub topics = call.cache().topics();
        String what = call.option(1);
        switch (what) {
            case "channels", "shardchannels" -> {
                Kind kind = what.equals("channels") ? Kind.CHANNEL : Kind.SHARD;
                call.reply()
                        .bulks(topics.all(kind).stream()
                                .map(Topic::name)
                                .filter(name -> call.count() < 3 || Pattern.matches(call.word(2), name))
                                .toList());
            }
            case "numsub", "shardnumsub" -> {
                Kind kind = what.equals("numsub") ? Kind.CHANNEL : Kind.SHARD;
                call.reply().array((call.count() - 2) * 2);
                for (byte[] name : call.from(2)) {
                    call.reply().bulk(name);
                    call.reply().number(topics.subscribers(new Topic(kind, name)));
                }
            }
            case "numpat" -> call.reply().number(topics.all(Kind.PATTERN).size());
            default -> throw CommandError.unknownSubcommand(call);
        }
    }
}
