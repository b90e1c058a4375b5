package meridian.query;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.QueryWorkerApi.Reference;
import meridian.api.DataFlow;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Spelling;
import meridian.cluster.Residencies;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectCache;
import meridian.component.ObjectSource;
import meridian.component.Telemetry;
import meridian.component.Topics;
import meridian.pipeline.Connection;
import meridian.pipeline.Connections;
import meridian.pipeline.ModelName;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.spaces.Spaces;
import meridian.store.Store;

/** Gives a worker the sources of one job: with the user's permissions, or within a view with those of its owner. */
final class SourceAccess implements AutoCloseable {
    private static final int OBJECTS_MAX = 20_000;
    private static final int VIEW_DEPTH_MAX = 8;

    private final Sources sources;
    private final NodeContext node;
    private final Request request;
    private final Path folder;
    private final Path cacheFolder;
    private final BooleanSupplier failed;
    private final Set<Use> uses = ConcurrentHashMap.newKeySet();
    private final List<ObjectCache.Entry> pinned = new ArrayList<>();

    /**
     * Keeps the views as they were at their first use, so that the text of one version never gets the permissions of
     * another.
     */
    private final Map<String, QueryApi.View> views = new ConcurrentHashMap<>();

    private int exports;

    /** The ids of the resources that the job has asked for. */
    private final Set<ResourceId> resources = ConcurrentHashMap.newKeySet();

    private volatile Optional<Residency> elsewhere = Optional.empty();

    private record Use(Caller caller, Permission permission) {}

    SourceAccess(Sources sources, Request request, Path folder, Path cacheFolder, BooleanSupplier failed) {
        this.cacheFolder = cacheFolder;
        this.sources = sources;
        this.node = sources.node();
        this.request = request;
        this.folder = folder;
        this.failed = failed;
    }

    static void serve(PipeRpc worker, Supplier<SourceAccess> current) {
        worker.handle(QueryWorkerApi.VIEW, reference -> current.get().view(reference));
        worker.handle(QueryWorkerApi.CONNECTION, reference -> current.get().connection(reference));
        worker.handle(QueryWorkerApi.LIST, reference -> current.get().list(reference));
        worker.handle(QueryWorkerApi.FETCH, reference -> current.get().fetch(reference));
        worker.handle(QueryWorkerApi.MODEL, reference -> current.get().model(reference));
        worker.handle(QueryWorkerApi.EXPORT, export -> current.get().export(export));
        worker.handle(QueryWorkerApi.TELEMETRY, table -> current.get().telemetry(table));
    }

    /** Returns why the job may no longer use what it has used. */
    Optional<String> revocation() {
        return Optional.of("Permission denied: a login or a permission that the query needs was revoked.")
                .filter(_ -> request.user().login().isPresent()
                        || uses.stream().anyMatch(use -> denial(use).isPresent()));
    }

    Set<ResourceId> resources() {
        return resources;
    }

    /** Returns where the job has to run instead, if it has asked for a source that this node may not store. */
    Optional<Residency> elsewhere() {
        return elsewhere;
    }

    /** Adds resources that the job reads, here or on another node. It fails if a strict residency keeps one from passing this node. */
    void requireServable(Stream<ResourceId> ids) {
        ids.forEach(resources::add);
        resources.forEach(node.residencies()::requireServable);
    }

    /** Fails the job unless this node may store the content of these resources. */
    private void requireResident(Stream<ResourceId> ids) {
        Residencies residencies = node.residencies();
        requireServable(ids);
        Residency common = resources.stream()
                .map(residencies::of)
                .reduce(
                        Residency.ANYWHERE,
                        (one, other) -> one.intersect(other)
                                .orElseThrow(() -> new Refusal(
                                        REFUSED, "The residencies of the query's sources have no region in common.")));
        if (!common.allows(node.cluster().self())) {
            elsewhere = Optional.of(common);
            throw new Refusal(REFUSED, "Its sources must stay in " + common.describe() + ": use a node there.");
        }
    }

    /** Refuses to store what the job has made in a resource that is less restricted than its sources. */
    void requireExportable(ResourceId to) {
        DataFlow.requireAllowed(
                resources.stream().map(from -> new DataFlow(to, from, to)),
                node.residencies().table());
    }

    boolean hasUsedView(String name) {
        return views.containsKey(name);
    }

    private Caller caller(Reference reference) {
        return reference.via().isEmpty()
                ? request.caller()
                : Request.callerOf(
                        Objects.requireNonNull(views.get(reference.via().getLast()))
                                .owner());
    }

    private Authorizer user(Reference reference) {
        return node.access().authorizer(caller(reference));
    }

    private Optional<String> denial(Use use) {
        return Denials.of(node.access().authorizer(use.caller), List.of(use.permission));
    }

    private void require(Reference reference, Permission permission) {
        Use use = new Use(caller(reference), permission);
        denial(use)
                .ifPresent(reason -> request.require(
                        !node.residencies().table().restrictsAny()
                                ? reference.name()
                                : SourceUrl.withoutPath(reference.name()),
                        Optional.of(reason + sources.suggestion(user(reference), reference.name()))));
        uses.add(use);
    }

    private static Permission read(String kind, String name) {
        return Permission.on(kind, Action.READ, Bytes.utf8(name));
    }

    private Refusal missing(Reference reference, String what) {
        return new Refusal(
                NOT_FOUND, "There is no " + what + "." + sources.suggestion(user(reference), reference.name()));
    }

    private void requireRunning() {
        if (failed.getAsBoolean()) {
            throw new Refusal(REFUSED, "The query has ended.");
        }
    }

    private QueryWorkerApi.ViewText view(Reference reference) {
        String name = reference.name();
        require(reference, read(Catalog.VIEW, name));
        if (reference.via().contains(name) || reference.via().size() >= VIEW_DEPTH_MAX) {
            throw new Refusal(REFUSED, "Views are nested in a cycle, or more than " + VIEW_DEPTH_MAX + " deep.");
        }
        QueryApi.View view = views.computeIfAbsent(
                name, _ -> sources.views().find(name).orElseThrow(() -> missing(reference, "view \"" + name + "\"")));
        boolean own = isOwner(reference, view.owner());
        return new QueryWorkerApi.ViewText(
                view.sql(),
                view.masks(),
                view.masks().isEmpty() ? "" : sources.maskKey(view.owner()),
                !own || !view.masks().isEmpty(),
                own || user(reference).isUnlimited());
    }

    private boolean isOwner(Reference reference, String owner) {
        return user(reference).isOpen()
                || Caller.nameOf(caller(reference)).equals(Caller.nameOf(Request.callerOf(owner)));
    }

    private Connection connection(Reference reference) {
        String name = SourceUrl.parse(reference.name()).root();
        require(reference, read(Connections.KIND, name));
        Connection found = Optional.ofNullable(
                        node.services().use(Connections.class).all().get(name))
                .filter(Connection::isDatabase)
                .orElseThrow(() -> missing(reference, "database connection \"" + name + "\""));
        requireResident(found.postgresDatabase().map(ResourceType.DATABASE::id).stream());
        return found;
    }

    private String[] list(Reference reference) {
        SourceUrl url = SourceUrl.parse(reference.name());
        String kind = Sources.kindOf(url.root());
        Buckets buckets = sources.buckets();
        Permission object = read(kind, url.root() + "/" + url.path());
        if (!url.path().endsWith("/")
                && denial(new Use(caller(reference), object)).isEmpty()
                && buckets.list(url.root(), url.path(), "", 1).contains(url.path())) {
            return new String[] {reference.name()};
        }
        // For a name like that of a file, the error should ask for the permission on a file.
        Permission all = Permission.below(kind, Action.READ, Bytes.utf8(url.root() + "/" + url.prefix()));
        if (url.path().matches("[^*?]*\\.\\w+")
                && denial(new Use(caller(reference), all)).isPresent()) {
            require(reference, object);
            throw missing(reference, "object at " + reference.name());
        }
        require(reference, all);
        requireResident(Stream.of(buckets.resourceOf(url.root(), url.prefix())));
        List<String> keys = buckets.list(url.root(), url.prefix(), "", OBJECTS_MAX + 1);
        if (keys.size() > OBJECTS_MAX) {
            throw new Refusal(
                    REFUSED,
                    "More than " + OBJECTS_MAX + " objects begin with " + url.with(url.prefix())
                            + ": use a longer prefix.");
        }
        String[] matching = keys.stream()
                .takeWhile(_ -> !failed.getAsBoolean())
                .filter(url::matches)
                .map(url::with)
                .toArray(String[]::new);
        if (matching.length == 0) {
            throw missing(reference, "object at " + reference.name());
        }
        return matching;
    }

    private String fetch(Reference reference) {
        SourceUrl url = SourceUrl.parse(reference.name());
        if (url.scheme().equals("model")) {
            ModelName model = pin(reference, url.root());
            // The trainer is known by name, which a new user can have.
            require(reference, Permission.on(ModelName.KIND, Action.ADMIN, Bytes.utf8(model.name())));
            if (!isOwner(reference, sources.models().describe(model).owner())
                    && !user(reference).isUnlimited()) {
                request.require(
                        reference.name(),
                        Optional.of(
                                "Permission denied: only the user who has trained a model may read its training data."));
            }
            return cached(Buckets.SYSTEM, ModelStore.key(model, QueryWorkerApi.TRAINING_DATA))
                    .orElseThrow(() -> new Refusal(REFUSED, "An imported model has no training data."));
        }
        require(reference, read(Sources.kindOf(url.root()), url.root() + "/" + url.path()));
        return cached(url.root(), url.path()).orElseThrow(() -> missing(reference, "object at " + reference.name()));
    }

    private String[] telemetry(QueryWorkerApi.Export table) {
        Telemetry telemetry = node.services()
                .find(Telemetry.class)
                .orElseThrow(() -> new Refusal(REFUSED, "This node has no telemetry: see telemetry.startup."));
        Reference reference = table.source();
        Map<String, Permission> readable = telemetry.readable(user(reference));
        if (readable.isEmpty()) {
            require(reference, read(Telemetry.PERMISSION, "APPLICATION"));
        }
        readable.values().forEach(permission -> require(reference, permission));
        return readable.keySet().stream()
                .flatMap(application ->
                        telemetry
                                .fetch(
                                        application,
                                        reference.name(),
                                        table.sinceMillis(),
                                        key -> cached(Buckets.SYSTEM, key))
                                .stream())
                .toArray(String[]::new);
    }

    private String model(Reference reference) {
        return cached(Buckets.SYSTEM, ModelStore.key(pin(reference, reference.name()), QueryWorkerApi.MODEL_FILE))
                .orElseThrow(() -> new Refusal(NOT_FOUND, "The model was deleted."));
    }

    private ModelName pin(Reference reference, String name) {
        require(reference, read(ModelName.KIND, ModelName.parse(name).name()));
        return sources.models()
                .find(name)
                .orElseThrow(() -> new Refusal(
                        NOT_FOUND,
                        Spelling.unknown("model", name, sources.models().names(user(reference)))));
    }

    private synchronized Optional<String> cached(String bucket, String key) {
        requireRunning();
        ResourceId resource = sources.buckets().resourceOf(bucket, key);
        requireResident(Stream.of(resource));
        return node.services().use(ObjectSource.class).find(bucket, key).map(object -> {
            pinned.add(
                    sources.cache().pin(cacheFolder, bucket + "/" + key, object).of(resource));
            return pinned.getLast().fill(() -> object, this::requireRunning).toString();
        });
    }

    private synchronized String export(QueryWorkerApi.Export export) throws InterruptedException, ExecutionException {
        requireRunning();
        Reference reference = export.source();
        SourceUrl url = SourceUrl.parse(reference.name());
        Path file = folder.resolve("export-" + ++exports);
        try (Disk.Appender out = node.environment().disk().create(file)) {
            RecordWriter records = new RecordWriter(out, this::requireRunning);
            if (url.scheme().equals("topic")) {
                require(reference, read(Sources.TOPIC, url.root()));
                if (!sources.topics().list().containsKey(url.root())) {
                    throw missing(reference, "topic \"" + url.root() + "\"");
                }
                requireResident(Stream.of(Topics.id(url.root())));
                records.writeMessages(sources.topics(), url.root(), export);
            } else {
                require(reference, Permission.below(Spaces.kindOf(url.root()), Action.READ, Bytes.utf8(url.path())));
                Store store = sources.spaces()
                        .find(url.root())
                        .orElseThrow(() -> missing(reference, "space \"" + url.root() + "\""));
                requireResident(Stream.of(Spaces.id(url.root())));
                // The worker can only narrow the range that was authorized.
                KeyRange range = KeyRange.prefix(Bytes.utf8(url.path())).intersect(export.keys());
                if (!range.isEmpty()) {
                    records.writeKeys(store.as(caller(reference)), range);
                }
            }
        }
        return file.toString();
    }

    /** Waits for a transfer that is under way. */
    @Override
    public synchronized void close() {
        pinned.forEach(sources.cache()::unpin);
        pinned.clear();
    }
}
