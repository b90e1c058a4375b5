package meridian.worker.patch;

import com.mysql.cj.jdbc.AbandonedConnectionCleanupThread;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.net.URI;
import java.net.URLClassLoader;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import meridian.server.PatchedLibrary;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.state.storage.FileSystemCheckpointStorage;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.function.FunctionUtils;

/**
 * Gives a job a file system of its own. Flink loads file systems only from the plugins of a cluster, but first looks for each scheme and
 * authority in a cache.
 */
public final class JobResources {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final String OWN_FILE = JobResources.class.getName().replace('.', '/') + ".class";
    private static final ClassLoader JOB = JobResources.class.getClassLoader();
    private static final Lock LOCK =
            PatchedLibrary.read(PatchedLibrary.field(FileSystem.class, "LOCK"), FileSystem.class);
    private static final Map<Object, FileSystem> CACHE =
            PatchedLibrary.read(PatchedLibrary.field(FileSystem.class, "CACHE"), FileSystem.class);

    static {
        if (JOB instanceof URLClassLoader loader) {
            // MySQL's driver starts this thread when it is loaded, and never ends it.
            AbandonedConnectionCleanupThread.uncheckedShutdown();
            Thread.ofPlatform().name("meridian-job-resources").daemon().start(() -> releaseAfter(loader));
        }
    }

    private JobResources() {}

    /** Replaces the file system that has the same URI. */
    public static void register(FileSystem files) {
        LOCK.lock();
        try {
            // The first use of any file system clears the cache.
            FileSystem.getUnguardedFileSystem(URI.create("file:///"));
            Constructor<?> key =
                    Class.forName(FileSystem.class.getName() + "$FSKey").getConstructor(String.class, String.class);
            key.setAccessible(true);
            CACHE.put(key.newInstance(files.getUri().getScheme(), files.getUri().getAuthority()), files);
        } catch (IOException | ReflectiveOperationException e) {
            throw new LinkageError("This version of Flink is not supported: see docs/patches.md", e);
        } finally {
            LOCK.unlock();
        }
    }

    /** Removes what would keep the classes of a job in memory. A JobManager has no hook for that, but it closes the job's class loader. */
    private static void releaseAfter(URLClassLoader loader) {
        while (loader.findResource(OWN_FILE) != null) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        LOCK.lock();
        try {
            CACHE.values().removeIf(JobResources::isOfJob);
        } finally {
            LOCK.unlock();
        }
        DriverManager.drivers()
                .filter(JobResources::isOfJob)
                .forEach(FunctionUtils.uncheckedConsumer(driver -> DriverManager.deregisterDriver(driver)));
    }

    private static boolean isOfJob(Object resource) {
        return JOB.equals(resource.getClass().getClassLoader());
    }

    /** Stores a job's checkpoints in a folder. Each process deserializes the prerequisite before it reads or writes one. */
    public static void storeCheckpoints(StreamGraph job, Path folder, Serializable prerequisite) {
        job.setCheckpointStorage(new Checkpoints(folder, job.getJobConfiguration(), prerequisite));
    }

    private static final class Checkpoints extends FileSystemCheckpointStorage {
        @SuppressWarnings("unused") // It only has to be deserialized.
        private final Serializable prerequisite;

        private final Configuration job;

        Checkpoints(Path folder, Configuration job, Serializable prerequisite) {
            super(folder);
            this.job = job;
            this.prerequisite = prerequisite;
        }

        /** Flink would apply only the cluster's settings, and so add the job's id to the folder. */
        @Override
        public FileSystemCheckpointStorage configure(ReadableConfig cluster, ClassLoader loader) {
            return super.configure(job, loader);
        }
    }
}
