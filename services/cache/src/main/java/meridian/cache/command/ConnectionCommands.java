package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.cache.engine.Call;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** Connection commands: authentication, protocol and client management. */
final class ConnectionCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.CONNECTION);

    /** With no user name, or this one, the password is a token. */
    private static final String DEFAULT = "default";

    private static final int NAME_MAX = 1024;

    static final List<Command> ALL = List.of(
            OF.other("ping", -1, "Returns PONG, or its argument.", ConnectionCommands::ping, Flag.PUBSUB),
            OF.other(
                    "echo", 2, "Returns the given string.", call -> call.reply().bulk(call.word(1))),
            OF.other("select", 2, "Selects a database.", call -> {
                call.client().use(KeyCommands.database(call, call.number(1)));
                call.reply().ok();
            }),
            OF.other(
                    "quit",
                    -1,
                    "Closes the connection.",
                    call -> {
                        call.reply().ok();
                        call.client().close();
                    },
                    Flag.PUBSUB,
                    Flag.NO_AUTH,
                    Flag.IMMEDIATE,
                    Flag.NOSCRIPT),
            OF.other(
                    "reset",
                    1,
                    "Resets the connection.",
                    call -> {
                        call.reset();
                        call.client().reply().simple("RESET");
                    },
                    Flag.PUBSUB,
                    Flag.NO_AUTH,
                    Flag.IMMEDIATE,
                    Flag.NOSCRIPT),
            OF.other(
                    "auth",
                    -2,
                    "Authenticates the connection.",
                    ConnectionCommands::authenticate,
                    Flag.NO_AUTH,
                    Flag.NOSCRIPT),
            OF.other(
                    "hello",
                    -1,
                    "Selects the protocol version, and authenticates.",
                    ConnectionCommands::hello,
                    Flag.NO_AUTH,
                    Flag.NOSCRIPT),
            OF.other("client", -2, "Inspects and manages connections.", ConnectionCommands::client, Flag.NOSCRIPT));

    private ConnectionCommands() {}

    private static void ping(Call call) {
        if (call.count() > 2) {
            throw CommandError.arity("ping");
        }
        boolean listening = !call.client().isResp3() && call.client().isSubscribed();
        if (listening) {
            call.reply().array(2);
            call.reply().bulk("pong");
            call.reply().bulk(call.count() == 2 ? call.word(1) : new byte[0]);
        } else if (call.count() == 2) {
            call.reply().bulk(call.word(1));
        } else {
            call.reply().simple("PONG");
        }
    }

    private static void authenticate(Call call) {
        if (call.count() > 3) {
            throw CommandError.syntax();
        }
        call.login(call.count() == 3 ? user(call.text(1)) : "", call.text(call.count() - 1), Reply::ok);
    }

    private static String user(String given) {
        return given.equals(DEFAULT) ? "" : given;
    }

    private static void hello(Call call) {
        int next = 1;
        boolean third = call.client().isResp3();
        if (call.count() > 1) {
            long version = call.number(1, "ERR Protocol version is not an integer or out of range");
            if (version < 2 || version > 3) {
                throw new CommandError("NOPROTO unsupported protocol version");
            }
            third = version == 3;
            next = 2;
        }
        String user = null;
        String secret = "";
        String name = null;
        for (; next < call.count(); next++) {
            switch (call.option(next)) {
                case "auth" -> {
                    user = user(call.text(++next));
                    secret = call.text(++next);
                }
                case "setname" -> name = requireName(call.text(++next));
                default -> throw new CommandError("ERR Syntax error in HELLO option '" + call.text(next) + "'");
            }
        }
        String given = name;
        boolean chosen = third;
        if (user == null) {
            greet(call, chosen, given);
        } else {
            call.login(user, secret, _ -> greet(call, chosen, given));
        }
    }

    private static void greet(Call call, boolean third, @Nullable String name) {
        Client client = call.client();
        client.speak(third);
        if (name != null) {
            client.setName(name);
        }
        Reply reply = client.reply();
        reply.map(7);
        reply.field("server", "redis");
        reply.field("version", ServerCommands.VERSION);
        reply.field("proto", third ? 3 : 2);
        reply.field("id", client.id());
        reply.field("mode", "standalone");
        reply.field("role", "master");
        reply.bulk("modules");
        reply.array(0);
    }

    private static String requireName(String name) {
        if (name.length() > NAME_MAX) {
            throw new CommandError("ERR Client names can have " + NAME_MAX + " characters.");
        }
        if (name.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new CommandError("ERR Client names cannot contain spaces, newlines or special characters.");
        }
        return name;
    }

    private static void client(Call call) {
        Client client = call.client();
        Reply reply = call.reply();
        switch (call.option(1)) {
            case "id" -> reply.number(client.id());
            case "getname" ->
                reply.bulkOrNull(client.name().isEmpty() ? null : client.name().getBytes(StandardCharsets.UTF_8));
            case "setname" -> {
                client.setName(requireName(call.text(2)));
                reply.ok();
            }
            case "setinfo" -> {
                String value = requireName(call.text(3));
                switch (call.option(2)) {
                    case "lib-name" -> client.setLibrary(value, null);
                    case "lib-ver" -> client.setLibrary(null, value);
                    default -> throw new CommandError("ERR Unrecognized option '" + call.text(2) + "'");
                }
                reply.ok();
            }
            case "info" -> reply.verbatim(client.describe(call.cache().now()) + "\n");
            case "list" -> {
                StringBuilder lines = new StringBuilder();
                call.cache()
                        .clients()
                        .forEach(each ->
                                lines.append(each.describe(call.cache().now())).append('\n'));
                reply.verbatim(lines.toString());
            }
            case "kill" -> kill(call);
            case "unblock" -> {
                Client other = call.cache().client(call.number(2));
                boolean error = call.count() > 3 && call.option(3).equals("error");
                reply.truth(other != null
                        && call.cache().abort(other, error ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : null));
            }
            case "tracking" -> track(call);
            case "trackinginfo" -> trackingInfo(call);
            case "reply" -> {
                client.setReplyMode(client.replyMode().change(call.option(2)));
                reply.ok();
            }
            case "caching" -> {
                client.setKeeps(call.option(2).equals("yes"));
                reply.ok();
            }
            case "getredir" -> reply.number(redirect(client));
            case "no-evict", "no-touch", "no-redirect" -> reply.ok();
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static long redirect(Client client) {
        Client.Tracking tracking = client.tracking();
        return tracking == null ? -1 : tracking.redirect();
    }

    private static void trackingInfo(Call call) {
        Client.Tracking tracking = call.client().tracking();
        Map<String, Boolean> flags = new LinkedHashMap<>();
        flags.put(tracking == null ? "off" : "on", true);
        if (tracking != null) {
            flags.put("bcast", tracking.broadcast());
            flags.put("optin", tracking.optIn());
            flags.put(
                    "caching-yes",
                    tracking.optIn() && Boolean.TRUE.equals(call.client().keeps()));
            flags.put("optout", tracking.optOut());
            flags.put(
                    "caching-no",
                    tracking.optOut() && Boolean.FALSE.equals(call.client().keeps()));
            flags.put("noloop", tracking.noLoop());
            flags.put(
                    "broken_redirect", tracking.redirect() != 0 && call.cache().client(tracking.redirect()) == null);
        }
        flags.values().removeIf(set -> !set);
        Reply reply = call.reply();
        reply.map(3);
        reply.bulk("flags");
        reply.set(flags.size());
        flags.keySet().forEach(reply::bulk);
        reply.field("redirect", redirect(call.client()));
        reply.bulk("prefixes");
        reply.bulks(tracking == null ? List.of() : prefixesOf(tracking));
    }

    private static void kill(Call call) {
        List<Client> found = new ArrayList<>();
        if (call.count() == 3) {
            call.cache().clients().stream()
                    .filter(each -> each.outlet().origin().address().equals(call.text(2)))
                    .forEach(found::add);
            if (found.isEmpty()) {
                throw new CommandError("ERR No such client");
            }
        } else {
            for (int i = 2; i < call.count(); i += 2) {
                String value = call.text(i + 1);
                switch (call.option(i)) {
                    case "id" -> {
                        Client one = call.cache().client(call.number(i + 1));
                        if (one != null) {
                            found.add(one);
                        }
                    }
                    case "addr" ->
                        call.cache().clients().stream()
                                .filter(each -> each.outlet().origin().address().equals(value))
                                .forEach(found::add);
                    case "user" ->
                        call.cache().clients().stream()
                                .filter(each -> each.user().equals(value))
                                .forEach(found::add);
                    case "skipme" -> {
                        if (value.equalsIgnoreCase("yes")) {
                            found.remove(call.client());
                        }
                    }
                    default -> throw CommandError.syntax();
                }
            }
        }
        found.forEach(each -> {
            each.close();
            if (each != call.client()) {
                each.outlet().close();
            }
        });
        if (call.count() == 3) {
            call.reply().ok();
        } else {
            call.reply().number(found.size());
        }
    }

    private static void track(Call call) {
        if (call.option(2).equals("off")) {
            call.untrack();
            call.reply().ok();
            return;
        }
        if (!call.option(2).equals("on")) {
            throw CommandError.syntax();
        }
        long redirect = 0;
        boolean broadcast = false;
        boolean optIn = false;
        boolean optOut = false;
        boolean noLoop = false;
        List<byte[]> prefixes = new ArrayList<>();
        for (int i = 3; i < call.count(); i++) {
            switch (call.option(i)) {
                case "redirect" -> {
                    redirect = call.number(++i);
                    Client target = call.cache().client(redirect);
                    if (target == null || !target.user().equals(call.client().user())) {
                        throw new CommandError("ERR The client ID you want redirect to does not exist");
                    }
                }
                case "bcast" -> broadcast = true;
                case "optin" -> optIn = true;
                case "optout" -> optOut = true;
                case "noloop" -> noLoop = true;
                case "prefix" -> prefixes.add(call.word(++i));
                default -> throw CommandError.syntax();
            }
        }
        if (!prefixes.isEmpty() && !broadcast) {
            throw new CommandError("ERR PREFIX option requires BCAST mode to be enabled");
        }
        if (optIn && optOut) {
            throw new CommandError("ERR You can't use both OPTIN and OPTOUT");
        }
        Client.Tracking before = call.client().tracking();
        if (before != null && before.broadcast() != broadcast) {
            throw new CommandError("ERR You can't switch BCAST mode on/off before disabling tracking for this client");
        }
        // A further command adds its prefixes.
        if (before != null && !prefixes.isEmpty()) {
            prefixes.addAll(prefixesOf(before));
        }
        requireNoOverlap(prefixes);
        call.track(redirect, broadcast, prefixes, optIn, optOut, noLoop);
        call.reply().ok();
    }

    /** A broadcast of all keys has the empty prefix. */
    private static List<byte[]> prefixesOf(Client.Tracking tracking) {
        return tracking.broadcast() && tracking.prefixes().isEmpty() ? List.of(new byte[0]) : tracking.prefixes();
    }

    private static void requireNoOverlap(List<byte[]> prefixes) {
        List<byte[]> sorted = prefixes.stream().sorted(Arrays::compareUnsigned).toList();
        for (int i = 1; i < sorted.size(); i++) {
            byte[] shorter = sorted.get(i - 1);
            byte[] longer = sorted.get(i);
            if (Bytes.wrap(longer).startsWith(Bytes.wrap(shorter))) {
                List<String> pair = prefixes.stream()
                        .filter(each -> Arrays.equals(each, shorter) || Arrays.equals(each, longer))
                        .map(each -> Bytes.wrap(each).toUtf8().replaceAll("\\p{Cntrl}", " "))
                        .toList();
                throw new CommandError("ERR Prefix '" + pair.getFirst() + "' overlaps with the prefix '"
                        + pair.getLast() + "'. Prefixes for a single client must not overlap.");
            }
        }
    }
}
