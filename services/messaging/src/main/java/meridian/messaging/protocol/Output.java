package meridian.messaging.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import meridian.base.Bytes;
import meridian.messaging.route.FlowControl;
import meridian.messaging.route.Message;

/** The unsent data of one connection. The channel gets one buffer at a time, so the rest can be counted and discarded. */
final class Output implements FlowControl.Sink {
    private static final byte[] NONE = {};
    private static final byte[] MSG = Bytes.utf8("MSG").array();
    private static final byte[] HMSG = Bytes.utf8("HMSG").array();
    private static final int SHARED_FROM = 16 << 10;
    private static final int FRAMING_BYTES_MAX = 40;
    private static final int CONGESTED_BYTES = 1 << 20;

    /** As in NATS, a slow consumer slows its publishers down, but does not stop them. */
    private static final int STALL_MILLIS = 10;

    private final Channel channel;
    private final OutputMemory memory;
    private final FlowControl flow;
    private final Queue<OutputMemory.Chunk> queue = new ArrayDeque<>(1);
    private int sentOfFirst;
    private long queued;
    private byte[] buffer = NONE;
    private int length;
    private int writing;
    private int stuckChecks;
    private boolean dirty;

    Output(Channel channel, OutputMemory memory, FlowControl flow) {
        this.channel = channel;
        this.memory = memory;
        this.flow = flow;
    }

    /** @param text one character per byte */
    void line(String text) {
        reserve(text.length() + 2);
        put(text.getBytes(StandardCharsets.ISO_8859_1));
        endLine();
    }

    void message(Message message, Bytes sid, boolean withHeaders) {
        int from = withHeaders ? 0 : message.headerLength();
        int size = message.length() - from;
        Bytes subject = message.subject().bytes();
        Bytes reply = message.reply().bytes();
        reserve(FRAMING_BYTES_MAX + subject.length() + sid.length() + reply.length() + (size < SHARED_FROM ? size : 0));
        put(message.headerLength() > from ? HMSG : MSG);
        argument(subject);
        argument(sid);
        if (!reply.isEmpty()) {
            argument(reply);
        }
        if (message.headerLength() > from) {
            argument(message.headerLength());
        }
        argument(size);
        endLine();
        if (size < SHARED_FROM) {
            System.arraycopy(message.buffer().array(), message.offset() + from, buffer, length, size);
            length += size;
        } else {
            enqueueBuffer();
            enqueue(memory.share(message, from));
        }
        endLine();
    }

    private void put(byte[] bytes) {
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
    }

    private void argument(Bytes word) {
        buffer[length++] = ' ';
        put(word.array());
    }

    private void argument(int number) {
        buffer[length++] = ' ';
        int first = length++;
        for (int rest = number / 10; rest > 0; rest /= 10) {
            length++;
        }
        for (int at = length - 1, rest = number; at >= first; at--, rest /= 10) {
            buffer[at] = (byte) ('0' + rest % 10);
        }
    }

    private void endLine() {
        buffer[length++] = '\r';
        buffer[length++] = '\n';
    }

    private void reserve(int bytes) {
        if (!dirty) {
            dirty = true;
            flow.written(this);
        }
        if (length + bytes > buffer.length) {
            grow(bytes);
        }
    }

    private void grow(int bytes) {
        if (length + bytes > OutputMemory.BUFFER_BYTES) {
            send();
        }
        if (length + bytes > buffer.length) {
            byte[] larger = memory.allocate(length + bytes);
            System.arraycopy(buffer, 0, larger, 0, length);
            memory.free(buffer);
            buffer = larger;
        }
    }

    private void enqueueBuffer() {
        enqueue(memory.new Chunk(Arrays.copyOf(buffer, length)));
        length = 0;
    }

    private void enqueue(OutputMemory.Chunk chunk) {
        chunk.retain();
        queue.add(chunk);
        queued += chunk.content.length;
    }

    @Override
    public void flush() {
        dirty = false;
        if (length > 0) {
            send();
        }
        memory.free(buffer);
        buffer = NONE;
    }

    private void send() {
        if (isBehind()) {
            enqueueBuffer();
            drain();
        } else {
            write(channel.alloc().ioBuffer(length).writeBytes(buffer, 0, length));
            length = 0;
        }
    }

    private void drain() {
        while (writing == 0 && queued > 0) {
            int size = (int) Math.min(queued, OutputMemory.BUFFER_BYTES);
            ByteBuf next = channel.alloc().ioBuffer(size, size);
            while (next.isWritable()) {
                byte[] first = queue.element().content;
                int part = Math.min(next.writableBytes(), first.length - sentOfFirst);
                next.writeBytes(first, sentOfFirst, part);
                sentOfFirst = (sentOfFirst + part) % first.length;
                if (sentOfFirst == 0) {
                    queue.remove().release();
                }
            }
            queued -= size;
            write(next);
        }
    }

    private void write(ByteBuf bytes) {
        int size = bytes.readableBytes();
        ChannelFuture written = channel.writeAndFlush(bytes);
        if (!written.isDone()) {
            setWriting(size);
            written.addListener(_ -> {
                setWriting(0);
                drain();
            });
        }
    }

    private void setWriting(int size) {
        memory.add(size - writing);
        writing = size;
        stuckChecks = 0;
    }

    /** Returns whether the socket has not taken all that was flushed. */
    boolean isBehind() {
        return writing > 0 || queued > 0;
    }

    long pending() {
        return queued + writing + length;
    }

    /** Returns the number of calls since the current write began. */
    int checkProgress() {
        return writing == 0 ? 0 : stuckChecks++;
    }

    @Override
    public int stallMillis() {
        return queued > CONGESTED_BYTES && stuckChecks < 2 ? STALL_MILLIS : 0;
    }

    void discard() {
        queue.forEach(OutputMemory.Chunk::release);
        queue.clear();
        queued = 0;
        length = 0;
        setWriting(0);
        flush();
    }
}
