package meridian.cache.command;

import java.util.List;
import java.util.Set;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;

/** Transaction commands. */
final class TransactionCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.TRANSACTIONS);

    static final List<Command> ALL = List.of(
            OF.other(
                    "multi",
                    1,
                    "Starts a transaction.",
                    call -> {
                        call.begin();
                        call.reply().ok();
                    },
                    Flag.IMMEDIATE,
                    Flag.NOSCRIPT),
            OF.other("exec", 1, "Runs the queued commands.", Call::execute, Flag.IMMEDIATE, Flag.NOSCRIPT),
            OF.other(
                    "discard",
                    1,
                    "Discards the queued commands.",
                    call -> {
                        call.discard();
                        call.reply().ok();
                    },
                    Flag.IMMEDIATE,
                    Flag.NOSCRIPT),
            new Command(
                    "watch",
                    Command.Group.TRANSACTIONS,
                    -2,
                    Command.Keys.from(1, -1, 1),
                    Set.of(Flag.IMMEDIATE, Flag.NOSCRIPT, Flag.READONLY),
                    "Makes the next transaction fail if the keys change before it.",
                    call -> {
                        call.watch();
                        call.reply().ok();
                    }),
            OF.other(
                    "unwatch",
                    1,
                    "Unwatches all keys.",
                    call -> {
                        call.unwatch();
                        call.reply().ok();
                    },
                    Flag.NOSCRIPT));

    private TransactionCommands() {}
}
