package meridian.deploy.build;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.component.Buckets;
import meridian.component.NodeContext;
import meridian.component.PendingRestore;
import meridian.run.Origin;
import meridian.run.ProcessRuntime;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** The unpacked builds on this node. It starts empty, since their files are not synced, and so may be damaged after a power loss. */
public final class BuildCache implements AutoCloseable {
    /** The builds are unpacked into this folder of the node's data folder. */
    public static final String FOLDER = "builds";

    /** Each reads 12 MiB ahead, and a release may have forty builds. */
    private static final int UNPACKING_MAX = 2;

    private final NodeContext node;
    private final Semaphore unpacking = new Semaphore(UNPACKING_MAX, true);
    private final Disk disk;
    private final BuildStore store;
    private final Path folder;
    private final Map<Key, CompletableFuture<Path>> builds = new HashMap<>();

    public record Key(String application, String hash) {
        public static Optional<Key> of(Origin origin) {
            return Optional.ofNullable(origin.build()).map(hash -> new Key(origin.application(), hash));
        }
    }

    public BuildCache(NodeContext node, BuildStore store, ProcessRuntime.OnNode processes) {
        this.node = node;
        this.disk = node.environment().disk();
        this.store = store;
        Path own = node.folder().resolve(FOLDER).toAbsolutePath();
        disk.delete(own);
        // Another user cannot enter the node's data folder.
        this.folder = processes.hasOwnUser()
                ? Path.of(System.getProperty("java.io.tmpdir"), "meridian-builds-" + randomName())
                : own;
        if (processes.isEnabled()) {
            disk.createFolders(folder);
            disk.share(folder);
        }
    }

    public Path folder() {
        return folder;
    }

    private String randomName() {
        return Long.toHexString(node.environment().randomness().nextLong());
    }

    /** Returns the folder of a build, which is fetched once for all callers. It does not block. */
    public synchronized CompletableFuture<Path> fetch(Key key) {
        builds.values().removeIf(CompletableFuture::isCompletedExceptionally);
        return builds.computeIfAbsent(key, _ -> Tasks.supply(() -> unpackInTurn(key)));
    }

    private Path unpackInTurn(Key key) throws InterruptedException {
        unpacking.acquire();
        try {
            return unpack(key);
        } finally {
            unpacking.release();
        }
    }

    private Path unpack(Key key) {
        if (node.restore().isPending(Buckets.BACKUP_KIND, Buckets.SYSTEM)) {
            throw new Refusal(UNAVAILABLE, PendingRestore.MESSAGE);
        }
        node.diskAlarm().refusal().ifPresent(reason -> {
            throw new Refusal(REFUSED, reason);
        });
        Path into = folder.resolve(key.application + "-" + randomName());
        disk.createFolders(into);
        disk.share(into);
        try {
            node.state().catchUp();
            store.unpack(key.application, key.hash, into);
            hideOuterPackageFile(into);
            return into;
        } catch (RuntimeException e) {
            disk.delete(into);
            throw e;
        }
    }

    /**
     * Node.js reads the nearest {@code package.json} above a script, and exits if the sandbox denies that. So a build without
     * that file gets an empty one if a parent folder has one.
     */
    private void hideOuterPackageFile(Path build) {
        Path own = build.resolve("package.json");
        // Disk.replace first writes package.json.new. The prefix also matches that name, which could be a link.
        if (disk.list(build).stream().anyMatch(file -> file.toString().startsWith(own.toString()))) {
            return;
        }
        for (Path above = build.getParent(); above != null; above = above.getParent()) {
            if (disk.exists(above.resolve("package.json"))) {
                disk.replace(own, "{}".getBytes(StandardCharsets.UTF_8));
                disk.share(own);
                return;
            }
        }
    }

    /** Deletes all other builds. The supplier is called while no caller can get one. */
    public void retain(Supplier<Set<Key>> used) {
        List<CompletableFuture<Path>> unused = new ArrayList<>();
        synchronized (this) {
            Set<Key> kept = used.get();
            List.copyOf(builds.keySet()).stream()
                    .filter(key -> !kept.contains(key))
                    .forEach(key -> unused.add(builds.remove(key)));
        }
        unused.forEach(each -> each.thenAccept(disk::delete));
    }

    @Override
    public void close() {
        if (!folder.startsWith(node.folder().toAbsolutePath())) {
            disk.delete(folder);
        }
    }
}
