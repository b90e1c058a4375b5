package meridian.run.local;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.net.Service;
import meridian.run.VolumeName;
import meridian.run.local.VolumeFiles.Folder;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Reads and writes the copies of volumes on any node, one part in each call. */
final class VolumeTransfers implements AutoCloseable {
    /** The first call waits for a temporary copy, and the last for the disk. A lost connection ends either at once. */
    private static final Duration CALL_TIMEOUT = Duration.ofHours(12);

    /** A transfer is closed if its other node makes no call for so long. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(10);

    private final NodeContext node;
    private final VolumeFiles files;
    private final Function<VolumeName, VolumeFiles.Pause> pauses;
    private final Rpc<Part, byte[]> read;
    private final Rpc<Part, byte[]> write;
    private final Rpc<Long, Boolean> abort;
    private final Map<Long, Transfer> open = new ConcurrentHashMap<>();

    /** @param folder only in the first call of a transfer; otherwise empty */
    private record Part(long transfer, String folder, Bytes content) {
        static final Rpc.Codec<Part> CODEC = new Rpc.Codec<>(
                part -> new ByteWriter(part.content.length() + 128)
                        .u64(part.transfer)
                        .text(part.folder)
                        .bytes(part.content.array())
                        .toArray(),
                bytes -> {
                    ByteReader reader = new ByteReader(bytes);
                    return new Part(reader.u64(), reader.text(), reader.bytes());
                });
    }

    private interface Step {
        byte[] take(byte[] input) throws InterruptedException;
    }

    /** @param resumed is completed by the next call */
    private record Transfer(Step step, Runnable close, CompletableFuture<Boolean> resumed) {}

    VolumeTransfers(NodeContext node, VolumeFiles files, Function<VolumeName, VolumeFiles.Pause> pauses) {
        this.node = node;
        this.files = files;
        this.pauses = pauses;
        this.read = serve("run-read-volume", this::readHere);
        this.write = serve("run-write-volume", this::writeHere);
        this.abort = node.cluster().rpc(Rpc.Spec.of("run-end-transfer", Long.class, Boolean.class), this::end);
    }

    private Rpc<Part, byte[]> serve(String name, Rpc.Handler<Part, byte[]> handler) {
        Rpc.Codec<byte[]> raw = new Rpc.Codec<>(bytes -> bytes, bytes -> bytes);
        return node.cluster().rpc(new Rpc.Spec<>(Service.named(name, Service.Lane.BULK), Part.CODEC, raw), handler);
    }

    private byte[] readHere(Part part) {
        if (!part.folder.isEmpty()) {
            Folder folder = Folder.parse(part.folder);
            VolumeFiles.Reader reader =
                    Refusal.unlessStopping(() -> files.readInUse(folder, pauses.apply(folder.name())));
            keep(part.transfer, _ -> reader.next(), reader::close);
        }
        return advance(part);
    }

    private byte[] writeHere(Part part) {
        if (!part.folder.isEmpty()) {
            VolumeFiles.Writer writer = files.write(Folder.parse(part.folder));
            Step step = input -> {
                writer.write(input);
                return new byte[0];
            };
            keep(part.transfer, step, writer::close);
        }
        return advance(part);
    }

    private void keep(long id, Step step, Runnable close) {
        Transfer transfer = new Transfer(step, close, new CompletableFuture<>());
        open.put(id, transfer);
        transfer.resumed.orTimeout(IDLE_MAX.toSeconds(), TimeUnit.SECONDS).exceptionally(_ -> end(id));
    }

    private byte[] advance(Part part) {
        Transfer transfer = open.get(part.transfer);
        if (transfer == null) {
            throw new Refusal(NOT_FOUND, "the transfer of the volume was interrupted");
        }
        transfer.resumed.complete(true);
        try {
            return Refusal.unlessStopping(() -> transfer.step.take(part.content.array()));
        } finally {
            keep(part.transfer, transfer.step, transfer.close);
        }
    }

    private boolean end(long id) {
        Transfer transfer = open.remove(id);
        if (transfer != null) {
            transfer.resumed.complete(true);
            transfer.close.run();
        }
        return true;
    }

    /** Reads a copy that may be in use. */
    void read(NodeId from, Folder folder, Consumer<byte[]> parts) throws InterruptedException {
        long id = node.environment().randomness().nextLong();
        try {
            byte[] part = call(read, from, new Part(id, folder.toString(), Bytes.EMPTY));
            while (part.length > 0) {
                parts.accept(part);
                part = call(read, from, new Part(id, "", Bytes.EMPTY));
            }
        } finally {
            abort.call(from, id, IDLE_MAX);
        }
    }

    /** Creates a copy, and returns when it is on the disk. */
    void write(NodeId to, Folder folder, Iterator<byte[]> parts) throws InterruptedException {
        long id = node.environment().randomness().nextLong();
        try {
            String first = folder.toString();
            while (parts.hasNext()) {
                var _ = call(write, to, new Part(id, first, Bytes.wrap(parts.next())));
                first = "";
            }
            var _ = call(write, to, new Part(id, first, Bytes.EMPTY));
        } finally {
            abort.call(to, id, IDLE_MAX);
        }
    }

    private static byte[] call(Rpc<Part, byte[]> rpc, NodeId peer, Part part) throws InterruptedException {
        try {
            return rpc.call(peer, part, CALL_TIMEOUT).get();
        } catch (ExecutionException e) {
            throw Refusal.wrapping(e, UNAVAILABLE, Tasks.messageOf(e));
        }
    }

    @Override
    public void close() {
        open.keySet().forEach(this::end);
    }
}
