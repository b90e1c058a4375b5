package meridian.edge.cdn;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import meridian.base.Disk;
import meridian.base.Machine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Limits, restarts and faults cost hits, and never cause errors. */
class StorageTest extends WithCachingGateway {
    private static final String DISK = "disk: 100MiB";
    private static final int SIZE = 50_000;

    @BeforeEach
    void serveContentByPath() {
        origin.script((request, out) ->
                out.send(200, content(SIZE, request.uri().hashCode()), FRESH, "Vary: Accept-Language"));
    }

    private Message getIntact(int object) {
        Message response = client.get("/" + object, "Accept-Language: de");
        assertThat(response.body()).isEqualTo(content(SIZE, ("/" + object).hashCode()));
        return response;
    }

    private List<Path> files() {
        return Machine.disk().walk(folder.resolve("edge-data"));
    }

    @Test
    void the_disk_cache_survives_a_restart() {
        start("true", DISK);
        IntStream.range(0, 10).forEach(this::getIntact);
        awaitOnDisk(10);
        stop();
        advance(20);
        start("true", DISK);
        awaitOnDisk(10);
        assertThat(IntStream.range(0, 10).mapToObj(this::getIntact))
                .extracting(Message::cacheStatus)
                .containsOnly("meridian; hit; ttl=40");
        assertThat(client.get("/0", "Accept-Language: en").isHit()).isFalse();
    }

    @Test
    void what_the_memory_evicts_is_read_from_the_disk() {
        start("true", DISK + ", memory: 1MiB");
        IntStream.range(0, 50).forEach(this::getIntact);
        awaitOnDisk(50);
        assertThat(IntStream.range(0, 50).mapToObj(this::getIntact)).allMatch(Message::isHit);
    }

    @Test
    void memory_and_disk_stay_within_their_limits() {
        start("true", "memory: 1MiB, disk: 2MiB, object-max: 100KiB, slice: 100KiB");
        for (int i = 0; i < 200; i++) {
            getIntact(i);
            assertThat(metric("meridian_edge_cache_bytes{tier=\"memory\"}")).isLessThanOrEqualTo(1 << 20);
        }
        stop();
        assertThat(files().stream().mapToLong(Machine.disk()::size).sum()).isBetween(1L << 20, 2L << 20);
    }

    @Test
    void without_buffers_requests_bypass_the_cache() {
        start("true", "buffers: 40KiB");
        assertThat(getIntact(1).cacheStatus()).endsWith("detail=buffers-full");
    }

    /** Truncated files are what a killed process or a power loss leaves. */
    @Test
    void a_corrupt_or_missing_file_is_a_miss() throws IOException {
        start("true", DISK);
        IntStream.range(0, 6).forEach(this::getIntact);
        awaitOnDisk(6);
        stop();
        List<Path> files = files();
        byte[] garbage = {-1, -1, -1};
        disk.overwrite(files.get(0), 0, garbage);
        disk.overwrite(files.get(1), 40, garbage);
        disk.overwrite(files.get(2), 30_000, garbage);
        Files.write(files.get(3), disk.read(files.get(3), 0, 20_000));
        Files.write(files.get(4), new byte[0]);
        start("true", DISK);
        awaitOnDisk(3);
        Files.delete(files.get(5));
        assertThat(IntStream.range(0, 6).mapToObj(this::getIntact)).noneMatch(Message::isHit);
        await(true, () -> files().stream().noneMatch(files::contains));
    }

    @Test
    void a_full_disk_leaves_the_memory_cache_and_no_partial_files() {
        AtomicBoolean isFull = new AtomicBoolean(true);
        CountDownLatch failed = new CountDownLatch(1);
        disk = (Disk) java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Disk.class}, (_, method, args) -> {
                    try {
                        Object result = method.invoke(Machine.disk(), args);
                        if (result instanceof Disk.Appender file && isFull.getAndSet(false)) {
                            file.close();
                            failed.countDown();
                            throw new UncheckedIOException(new IOException("No space left on device"));
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        start("true", DISK);
        getIntact(1);
        await(0L, failed::getCount);
        assertThat(getIntact(1).isHit()).isTrue();
        getIntact(2);
        awaitOnDisk(1);
        assertThat(files()).hasSize(1);
    }

    @Test
    void a_reload_keeps_responses_unless_their_route_changes() {
        start();
        getIntact(1);
        gateway.apply(config("[{match: {path: /new}, answer: {text: x}}, {service: origin, cache: true}]", ""));
        assertThat(getIntact(1).isHit()).isTrue();
        gateway.apply(config("[{service: origin, cache: true, request-headers: {set: {X-Tenant: b}}}]", ""));
        assertThat(getIntact(1).isHit()).isFalse();
        gateway.apply(config("[{service: origin, cache: true}]", "memory: 3MiB"));
        getIntact(1);
        assertThat(getIntact(1).isHit()).isTrue();
    }

    @Test
    void a_cache_that_does_not_fit_the_heap_is_refused() {
        assertThatThrownBy(() -> start("true", "memory: 1000GiB")).hasMessageContaining("exceed 50 % of the heap");
    }
}
