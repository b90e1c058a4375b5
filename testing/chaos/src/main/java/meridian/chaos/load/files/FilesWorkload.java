package meridian.chaos.load.files;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import meridian.access.AccessKey;
import meridian.api.TokenApi;
import meridian.base.Bytes;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.KeyValueWorkload;
import meridian.chaos.load.StoreClient;
import meridian.chaos.load.WholeSpace;
import meridian.chaos.load.Workload;
import meridian.chaos.load.Workload.Count;
import meridian.chaos.load.WorkloadContext;
import meridian.command.Failure;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.server.TlsFiles;
import meridian.testkit.Await;

/**
 * The clients of {@link KeyValueWorkload} over S3. After each fault every referenced chunk must get three replicas
 * again.
 */
public final class FilesWorkload implements Workload {
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private final WorkloadContext stage;
    private final List<S3KeyValueClient> ports;
    private final KeyValueWorkload clients;
    private volatile AccessKey key = AccessKey.OPEN;

    public FilesWorkload(WorkloadContext stage) {
        this.stage = stage;
        Map<String, Bytes> values = new ConcurrentHashMap<>();
        ports = stage.endpoints().stream()
                .map(node -> new S3KeyValueClient(
                        node,
                        node.authority().map(file -> TlsFiles.clientSockets(file, null, null)),
                        () -> key,
                        values))
                .toList();
        clients = new KeyValueWorkload(stage, _ -> List.copyOf(ports));
    }

    @Override
    public String name() {
        return clients.name();
    }

    @Override
    public void start() {
        until("an access key exists", _ -> createKey());
        until(
                "the bucket exists",
                s3 -> s3.send("PUT", S3KeyValueClient.BUCKET, Map.of(), Map.of(), S3Client.NO_BODY)
                                .status()
                        == 409);
        awaitReplicas();
        clients.start();
    }

    private boolean createKey() {
        String user = "files-" + Long.toHexString(stage.randomness().nextLong());
        Endpoint node = stage.endpoints().getFirst();
        try (StoreClient client = new StoreClient(node)) {
            AuthGrpc.newBlockingStub(client.asOwner(node))
                    .userAdd(AuthUserAddRequest.newBuilder()
                            .setName(user)
                            .setPassword(user)
                            .build());
            key = AccessKey.of(TokenApi.CREATE
                    .send(node.api(), new TokenApi.NewToken(user, "", 0L), READY_MAX)
                    .secret());
            return true;
        }
    }

    private void until(String what, Predicate<S3Client> done) {
        Await.until(what, READY_MAX, () -> {
            try {
                return done.test(ports.getFirst().client(READY_MAX));
            } catch (Failure | UncheckedIOException | StatusRuntimeException _) {
                return false;
            }
        });
    }

    @Override
    public void awaitReplicas() {
        new WholeSpace(stage.endpoints(), "meridian-files", Map.of()).await();
        until(
                "all chunks are fully replicated",
                s3 ->
                        s3
                                .call("POST", ObjectName.parse(""), Map.of("repair", ""), S3Client.NO_BODY)
                                .xml()
                                .all("Node")
                                .stream()
                                .allMatch(node -> node.text("Missing").equals("0")));
    }

    @Override
    public void refresh() {
        clients.refresh();
    }

    @Override
    public void stop() {
        awaitReplicas();
        clients.stopAndReadAll();
    }

    @Override
    public Count count() {
        return clients.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return clients.checkResponses(truth.witness());
    }

    @Override
    public void save(Path folder) {
        clients.save(folder);
    }

    @Override
    public void close() {
        clients.close();
    }
}
