package meridian.cache.script;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Reply;

/** FUNCTION and FCALL. */
final class FunctionCommands {
    private static final Pattern SHEBANG = Pattern.compile("#!(\\S*)(?: +name=(\\S*))?(.*)\r?");

    private final Scripts scripts;
    private final LibraryStore store;
    // Decoded once for each change.
    private Bytes encoded = Bytes.EMPTY;
    private SortedMap<String, FunctionLibrary> libraries = new TreeMap<>();
    private final Map<String, Target> byFunction = new HashMap<>();

    private record Target(FunctionLibrary library, String digest, FunctionLibrary.Function function) {}

    FunctionCommands(Scripts scripts, LibraryStore store) {
        this.scripts = scripts;
        this.store = store;
    }

    @SuppressWarnings("ReferenceEquality") // The store returns the same instance until it changes.
    private void refresh() {
        Bytes current = store.get();
        if (current != encoded) {
            encoded = current;
            libraries = FunctionLibrary.decode(current);
            byFunction.clear();
            libraries.values().forEach(library -> {
                String digest = Scripts.digest(library.source().array());
                library.functions().forEach(each -> byFunction.put(each.name(), new Target(library, digest, each)));
            });
        }
    }

    void call(Call call, boolean readOnly) {
        refresh();
        Target target = byFunction.get(call.text(1));
        if (target == null) {
            throw new CommandError("ERR Function not found");
        }
        if (readOnly && !target.function.isReadOnly()) {
            throw new CommandError("ERR Can not execute a script with write flag using *_ro command.");
        }
        scripts.runFunction(call, target.library.source().array(), target.digest, target.function);
    }

    void manage(Call call) {
        refresh();
        switch (call.option(1)) {
            case "load" -> load(call);
            case "delete" -> {
                String name = call.text(2);
                change(call, Reply::ok, all -> {
                    if (all.remove(name) == null) {
                        throw new CommandError("ERR Library not found");
                    }
                });
            }
            case "flush" -> change(call, Reply::ok, Map::clear);
            case "list" -> list(call);
            case "dump" -> call.reply().bulk(encoded.array());
            case "restore" -> restore(call);
            case "stats" -> stats(call.reply());
            case "kill" -> throw new CommandError("NOTBUSY No scripts in execution right now.");
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private void change(Call call, Consumer<Reply> done, Consumer<Map<String, FunctionLibrary>> change) {
        call.offload(() -> {
            store.update(before -> {
                Map<String, FunctionLibrary> all = FunctionLibrary.decode(before);
                change.accept(all);
                return FunctionLibrary.encode(all.values());
            });
            return done;
        });
    }

    private void load(Call call) {
        boolean replace = call.count() > 3;
        if (replace && (call.count() > 4 || !call.option(2).equals("replace"))) {
            throw new CommandError("ERR Unknown option given: " + call.text(2));
        }
        FunctionLibrary library = compile(call, call.word(replace ? 3 : 2));
        change(call, reply -> reply.bulk(library.name()), all -> add(all, library, replace));
    }

    private FunctionLibrary compile(Call call, byte[] source) {
        Matcher shebang = SHEBANG.matcher(Scripts.header(source));
        if (!shebang.matches()) {
            throw new CommandError("ERR Missing library metadata");
        }
        if (!shebang.group(1).equalsIgnoreCase("lua")) {
            throw new CommandError("ERR Engine '" + shebang.group(1) + "' not found");
        }
        if (!shebang.group(3).isBlank()) {
            throw new CommandError(
                    "ERR Invalid metadata value given: " + shebang.group(3).strip());
        }
        String name = shebang.group(2);
        if (name == null || !name.matches(Registrations.NAME)) {
            throw new CommandError(
                    name == null
                            ? "ERR Library name was not given"
                            : "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long");
        }
        List<FunctionLibrary.Function> functions = scripts.functionsOf(call, source);
        if (functions.isEmpty()) {
            throw new CommandError("ERR No functions registered");
        }
        return new FunctionLibrary(name, Bytes.wrap(source), functions);
    }

    private static void add(Map<String, FunctionLibrary> all, FunctionLibrary library, boolean replace) {
        if (all.remove(library.name()) != null && !replace) {
            throw new CommandError("ERR Library '" + library.name() + "' already exists");
        }
        Set<String> taken = all.values().stream()
                .flatMap(other -> other.functions().stream())
                .map(FunctionLibrary.Function::name)
                .collect(Collectors.toSet());
        for (FunctionLibrary.Function each : library.functions()) {
            if (taken.contains(each.name())) {
                throw new CommandError("ERR Function " + each.name() + " already exists");
            }
        }
        all.put(library.name(), library);
    }

    private void restore(Call call) {
        String policy = call.count() > 3 ? call.option(3) : "append";
        if (!List.of("append", "replace", "flush").contains(policy)) {
            throw new CommandError("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        }
        List<FunctionLibrary> restored;
        try {
            restored = FunctionLibrary.decode(Bytes.wrap(call.word(2))).values().stream()
                    .map(each -> compile(call, each.source().array()))
                    .toList();
        } catch (ByteReader.Malformed _) {
            throw new CommandError("ERR payload version or checksum are wrong");
        }
        change(call, Reply::ok, all -> {
            if (policy.equals("flush")) {
                all.clear();
            }
            restored.forEach(library -> add(all, library, policy.equals("replace")));
        });
    }

    private void list(Call call) {
        boolean withCode = false;
        List<FunctionLibrary> found = new ArrayList<>(libraries.values());
        for (int i = 2; i < call.count(); i++) {
            switch (call.option(i)) {
                case "withcode" -> withCode = true;
                case "libraryname" -> {
                    byte[] pattern = call.word(++i);
                    found.removeIf(each -> !meridian.cache.engine.Pattern.matches(
                            pattern, Bytes.utf8(each.name()).array()));
                }
                default -> throw new CommandError("ERR Unknown argument " + call.text(i));
            }
        }
        Reply reply = call.reply();
        reply.array(found.size());
        for (FunctionLibrary library : found) {
            reply.map(withCode ? 4 : 3);
            Stream.of("library_name", library.name(), "engine", "LUA", "functions")
                    .forEach(reply::bulk);
            reply.array(library.functions().size());
            library.functions().forEach(each -> describe(each, reply));
            if (withCode) {
                reply.bulk("library_code");
                reply.bulk(library.source().array());
            }
        }
    }

    private static void describe(FunctionLibrary.Function function, Reply reply) {
        reply.map(3);
        Stream.of("name", function.name(), "description").forEach(reply::bulk);
        reply.bulkOrNull(
                function.description().isEmpty()
                        ? null
                        : Bytes.utf8(function.description()).array());
        reply.bulk("flags");
        reply.set(function.flags().size());
        function.flags().forEach(reply::simple);
    }

    private void stats(Reply reply) {
        reply.map(2);
        reply.bulk("running_script");
        reply.nothing();
        reply.bulk("engines");
        reply.map(1);
        reply.bulk("LUA");
        reply.map(2);
        reply.field("libraries_count", libraries.size());
        reply.field("functions_count", byFunction.size());
    }
}
