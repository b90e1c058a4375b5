package meridian.spaces.paxos;

import static meridian.server.Refusal.Code.BUSY;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.SerialTask;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.paxos.Acceptor;
import meridian.paxos.AcceptorId;
import meridian.paxos.PaxosCodec;
import meridian.paxos.Request;
import meridian.paxos.Response;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.store.rocks.RocksRegisters;

/** Runs an acceptor with group commit: the batches of all proposers that wait share one fsync. */
public final class AcceptorThread implements AutoCloseable {
    static final Service SERVICE = Service.named("paxos", Service.Lane.BULK);

    private static final int PAGE_KEYS = 128;
    private static final int QUEUED_BYTES_MAX = 32 << 20;
    private static final int REQUESTS_PER_SYNC = 512;

    private final RocksRegisters storage;
    private final Acceptor acceptor;
    private final Consumer<Throwable> fatal;
    private final Queue<Batch> queue = new ConcurrentLinkedQueue<>();
    private final Semaphore capacity = new Semaphore(QUEUED_BYTES_MAX);
    private final ExecutorService thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Tasks.stateThreads("paxos-acceptor"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final SerialTask turns = SerialTask.of(this::turn, thread);
    private volatile long retired;
    private boolean broken;

    private record Batch(List<Request.Envelope> requests, int bytes, CompletableFuture<byte[]> response) {}

    AcceptorThread(long incarnation, RocksRegisters storage, Consumer<Throwable> fatal) {
        this.storage = storage;
        this.acceptor = new Acceptor(incarnation, storage, PAGE_KEYS);
        this.fatal = fatal;
    }

    /**
     * @param message an epoch, the target acceptor, and the requests
     * @return the size of the space, and a response for each request
     */
    CompletableFuture<byte[]> respond(byte[] message) {
        ByteReader in = new ByteReader(message);
        long epoch = in.varint();
        AcceptorId to = PaxosCodec.acceptor(in);
        Batch batch = new Batch(new ArrayList<>(), message.length, new CompletableFuture<>());
        while (in.hasMore()) {
            batch.requests.add(new Request.Envelope(epoch, to, PaxosCodec.request(in)));
        }
        if (!capacity.tryAcquire(message.length)) {
            return CompletableFuture.failedFuture(new Refusal(BUSY, "the acceptor's disk does not keep up"));
        }
        queue.add(batch);
        turns.signal();
        return batch.response;
    }

    /** Returns whether another node's acceptor answers a read. Blocks. */
    public static boolean serves(Transport links, long epoch, AcceptorId acceptor, Duration timeout) {
        ByteWriter message = PaxosCodec.write(new ByteWriter(1 << 6).varint(epoch), acceptor);
        PaxosCodec.write(message, new Request.Read(Bytes.EMPTY));
        return links.call(acceptor.node(), SERVICE, message.toArray(), timeout)
                .thenApply(reply -> {
                    ByteReader in = new ByteReader(reply);
                    in.varint();
                    return PaxosCodec.response(in) instanceof Response.Found;
                })
                .exceptionally(_ -> false)
                .join();
    }

    void retire(long epoch) {
        if (epoch > retired) {
            retired = epoch;
            turns.signal();
        }
    }

    private void turn() {
        if (broken) {
            return;
        }
        try {
            acceptor.retire(retired);
            while (!queue.isEmpty()) {
                commit();
            }
        } catch (RuntimeException e) {
            // The disk's content is unknown after a failed fsync.
            broken = true;
            fatal.accept(e);
        }
    }

    private void commit() {
        List<Batch> batches = new ArrayList<>();
        List<Request.Envelope> requests = new ArrayList<>();
        while (!queue.isEmpty() && requests.size() < REQUESTS_PER_SYNC) {
            batches.add(queue.remove());
            requests.addAll(batches.getLast().requests);
        }
        Iterator<Response> responses = acceptor.respond(requests).iterator();
        for (Batch batch : batches) {
            ByteWriter out = new ByteWriter(1 << 8).varint(storage.header().bytes());
            batch.requests.forEach(_ -> PaxosCodec.write(out, responses.next()));
            capacity.release(batch.bytes);
            batch.response.complete(out.toArray());
        }
    }

    ExecutorService executor() {
        return thread;
    }

    @Override
    public void close() {
        thread.close();
        try (storage) {
            if (!broken) {
                storage.seal();
            }
        }
    }
}
