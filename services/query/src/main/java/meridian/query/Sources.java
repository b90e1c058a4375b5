package meridian.query;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Spelling;
import meridian.cluster.JsonRow;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectCache;
import meridian.component.Telemetry;
import meridian.component.Topics;
import meridian.pipeline.Connections;
import meridian.server.Refusal;
import meridian.spaces.OpenSpaces;
import meridian.telemetry.api.TelemetryTable;

/** All that queries can read on this node. */
record Sources(
        NodeContext node, OpenSpaces spaces, ObjectCache cache, ModelStore models, Catalog<QueryApi.View> views) {
    static final String FILES = "files";
    static final String TOPIC = "topic";

    private static final int NAMES_MAX = 1000;

    Topics topics() {
        return node.services()
                .find(Topics.class)
                .orElseThrow(() -> new Refusal(REFUSED, "This node runs no Kafka broker: see kafka.startup."));
    }

    Buckets buckets() {
        return models.buckets();
    }

    static String kindOf(String bucket) {
        return bucket.equals(Buckets.SYSTEM) ? Buckets.SYSTEM_KIND : FILES;
    }

    /** Those with this prefix that the user may read. It starts no component. */
    List<String> names(Authorizer user, String prefix) {
        Stream<String> names = prefix.matches("s3://[^/]+/.*")
                ? objects(user, SourceUrl.parse(prefix))
                : Stream.of(
                                views.readable(user).keySet().stream(),
                                node
                                        .services()
                                        .find(Telemetry.class)
                                        .filter(each -> !each.readable(user).isEmpty())
                                        .stream()
                                        .flatMap(_ ->
                                                TelemetryTable.QUERIED.stream().map(TelemetryTable::label)),
                                node.services().find(Buckets.class).stream()
                                        .flatMap(buckets -> buckets.names().stream())
                                        .filter(name -> !name.equals(Buckets.SYSTEM)
                                                && user.use(FILES, Action.READ, KeyRange.prefix(Bytes.utf8(name + "/")))
                                                        .isEmpty())
                                        .map(name -> "s3://" + name + "/"),
                                node.services().find(Topics.class).filter(Topics::isRunning).stream()
                                        .flatMap(topics -> topics.list().keySet().stream())
                                        .filter(name -> mayRead(user, TOPIC, name))
                                        .sorted()
                                        .map(name -> "topic://" + name),
                                spaces.names(user).stream().map(name -> "keys://" + name + "/"),
                                node.services().use(Connections.class).all().entrySet().stream()
                                        .filter(each -> each.getValue().isDatabase()
                                                && mayRead(user, Connections.KIND, each.getKey()))
                                        .map(each -> "jdbc://" + each.getKey() + "/"))
                        .flatMap(each -> each);
        return names.filter(name -> name.startsWith(prefix)).limit(NAMES_MAX).toList();
    }

    private Stream<String> objects(Authorizer user, SourceUrl url) {
        return buckets().list(url.root(), url.path(), "/", NAMES_MAX).stream()
                .filter(key -> mayRead(user, kindOf(url.root()), url.root() + "/" + key))
                .map(url::with);
    }

    private static boolean mayRead(Authorizer user, String kind, String name) {
        return user.use(kind, Action.READ, Bytes.utf8(name)).isEmpty();
    }

    /** The source with the nearest name that the user may read, as a sentence; or an empty string. */
    String suggestion(Authorizer user, String name) {
        List<String> candidates = new ArrayList<>(names(user, ""));
        if (name.startsWith("s3://")) {
            SourceUrl url = SourceUrl.parse(name);
            // Its own folder and the one above, since either name may be wrong.
            String folder = url.path().substring(0, url.path().lastIndexOf('/') + 1);
            Stream.of(folder, folder.replaceFirst("[^/]*/$", ""))
                    .forEach(each -> candidates.addAll(names(user, url.with(each))));
        }
        // By the name as a whole, with the one part of it replaced; a bare word is compared with the last part.
        Map<String, String> corrected = new LinkedHashMap<>();
        for (String candidate : candidates) {
            int parts = candidate.split("/", -1).length;
            String[] rest = name.split("/", parts);
            String whole = candidate.endsWith("/") && rest.length == parts ? candidate + rest[parts - 1] : candidate;
            corrected.putIfAbsent(name.contains("://") ? whole : candidate.replaceAll("^.*://|/$", ""), whole);
        }
        corrected.values().remove(name);
        return Spelling.closest(name, corrected.keySet())
                .map(corrected::get)
                .map(meant -> " Did you mean " + (meant.contains("://") ? "'" + meant + "'" : meant) + "?")
                .orElse("");
    }

    /** Each owner has a key, or anybody who can create a view could hash guesses and compare them. */
    String maskKey(String owner) {
        JsonRow<String> row =
                new JsonRow<>(node.state(), "mask-key/" + (owner.isEmpty() ? Access.ROOT : owner), String.class);
        return row.get()
                .orElseGet(() -> node.state()
                        .transact(txn -> row.get(txn).orElseGet(() -> {
                            String key = LongStream.generate(node.environment().randomness()::nextLong)
                                    .limit(4)
                                    .mapToObj(HexFormat.of()::toHexDigits)
                                    .collect(Collectors.joining());
                            row.put(txn, key);
                            return key;
                        })));
    }
}
