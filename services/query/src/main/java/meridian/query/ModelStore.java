package meridian.query;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.analysis.ModelCard;
import meridian.analysis.QueryWorkerApi;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Spelling;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.ObjectCache;
import meridian.component.ObjectSource;
import meridian.pipeline.ModelName;
import meridian.pipeline.Models;
import meridian.server.Refusal;

/**
 * The models, in the system bucket: {@code models/NAME/VERSION/} has the model, its training data, and its description with
 * the query. A version exists once it has its description. Numbers are never used again, because pipelines pin them.
 */
record ModelStore(NodeContext node) implements Models {
    private static final String FOLDER = Buckets.SYSTEM_MODELS;
    private static final String DESCRIPTION = "model.json";
    private static final List<String> FILES = List.of(QueryWorkerApi.TRAINING_DATA, QueryWorkerApi.MODEL_FILE);
    private static final int MODELS_MAX = 200;
    private static final int VERSIONS_MAX = 100;
    private static final int KEYS_MAX = 1000;
    private static final Rpc.Codec<QueryApi.Model> CODEC = Rpc.Codec.json(QueryApi.Model.class);

    static String key(ModelName model, String file) {
        return FOLDER + model.name() + "/" + model.version() + "/" + file;
    }

    Buckets buckets() {
        return node.services()
                .find(Buckets.class)
                .orElseThrow(() -> new Refusal(REFUSED, "This node runs no object storage: see files.startup."));
    }

    /** Returns the names of the models that the user may read. */
    List<String> names(Authorizer user) {
        return names().filter(name -> user.use(ModelName.KIND, Permission.Action.READ, Bytes.utf8(name))
                        .isEmpty())
                .toList();
    }

    private Stream<String> names() {
        return buckets().list(Buckets.SYSTEM, FOLDER, "/", KEYS_MAX).stream().map(key -> key.split("/", -1)[1]);
    }

    /** Returns the matching versions of a model, oldest first. */
    List<ModelName> versions(ModelName model) {
        return buckets().list(Buckets.SYSTEM, FOLDER + model.name() + "/", "", KEYS_MAX).stream()
                .filter(key -> key.endsWith(DESCRIPTION))
                .map(key -> Integer.parseInt(key.split("/", -1)[2]))
                .filter(version -> model.version() == 0 || version == model.version())
                .sorted()
                .map(version -> new ModelName(model.name(), version))
                .toList();
    }

    Optional<ModelName> find(String model) {
        return versions(ModelName.parse(model)).reversed().stream().findFirst();
    }

    @Override
    public String pin(String model) {
        return find(model)
                .orElseThrow(() -> new Refusal(NOT_FOUND, Spelling.unknown("model", model, List.of())))
                .toString();
    }

    @Override
    public void copy(String model, Path file) {
        ObjectCache.copy(
                object(ModelName.parse(pin(model)), QueryWorkerApi.MODEL_FILE),
                node.environment().disk(),
                file,
                () -> {});
    }

    QueryApi.Model describe(ModelName model) {
        ObjectSource.StoredObject object = object(model, DESCRIPTION);
        return CODEC.decode().apply(object.content().read(0, (int) object.size()));
    }

    private ObjectSource.StoredObject object(ModelName model, String file) {
        return node.services()
                .use(ObjectSource.class)
                .find(Buckets.SYSTEM, key(model, file))
                .orElseThrow(() -> new Refusal(NOT_FOUND, "Model \"" + model + "\" was deleted."));
    }

    void requireCapacity(ModelName model) {
        if (model.version() != 0) {
            throw new Refusal(INVALID, "A new model gets the next version: leave out @" + model.version() + ".");
        }
        int versions = versions(model).size();
        if (versions >= VERSIONS_MAX || (versions == 0 && names().count() >= MODELS_MAX)) {
            throw new Refusal(
                    REFUSED,
                    "A cluster has at most " + MODELS_MAX + " models with " + VERSIONS_MAX
                            + " versions each: delete some.");
        }
        node.diskAlarm().refusal().ifPresent(reason -> {
            throw new Refusal(REFUSED, reason);
        });
    }

    /** @param folder with the files of a worker */
    QueryApi.Model add(QueryApi.NewModel request, String owner, ModelCard card, Path folder) {
        JsonRow<Integer> counter = new JsonRow<>(node.state(), "model-version/" + request.name(), Integer.class);
        ModelName name = new ModelName(request.name(), node.state().transact(txn -> {
            int next = counter.get(txn).orElse(0) + 1;
            counter.put(txn, next);
            return next;
        }));
        Disk disk = node.environment().disk();
        buckets().create(Buckets.SYSTEM);
        FILES.stream()
                .filter(file -> disk.exists(folder.resolve(file)))
                .forEach(file -> buckets()
                        .put(
                                Buckets.SYSTEM,
                                key(name, file),
                                disk.stream(folder.resolve(file)),
                                disk.size(folder.resolve(file))));
        QueryApi.Model model = new QueryApi.Model(
                name.name(), name.version(), owner, node.environment().clock().unixMillis(), request.source(), card);
        byte[] description = CODEC.encode().apply(model);
        buckets()
                .put(Buckets.SYSTEM, key(name, DESCRIPTION), new ByteArrayInputStream(description), description.length);
        return model;
    }

    void delete(ModelName model) {
        Stream.concat(Stream.of(DESCRIPTION), FILES.stream())
                .forEach(file -> buckets().delete(Buckets.SYSTEM, key(model, file)));
    }
}
