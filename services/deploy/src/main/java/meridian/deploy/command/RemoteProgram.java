package meridian.deploy.command;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Bytes;
import meridian.command.CommandContext;
import meridian.command.Failure;
import meridian.command.RawTerminal;
import meridian.server.Tasks;

/** Joins a command's input and output to those of a program in the cluster. {@code docs/runner.md} describes the frames. */
final class RemoteProgram {
    private static final int FRAME_BYTES_MAX = 65_535;
    /** The exit code of a program that SIGPIPE has ended. */
    private static final int BROKEN_PIPE = 141;

    private static final Duration RESIZE_INTERVAL = Duration.ofMillis(500);

    private final RemoteStream stream;
    private final CommandContext context;
    private volatile boolean hasEnded;

    RemoteProgram(RemoteStream stream, CommandContext context) {
        this.stream = stream;
        this.context = context;
    }

    /** Returns the program's exit code. It gets a terminal if this command has one. */
    int run() {
        // Without this, the program would outlast an interrupted command by a minute.
        Thread onInterrupt = Tasks.threads("close-stream").newThread(stream::close);
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        Optional<RawTerminal> terminal = RawTerminal.open();
        try (stream) {
            stream.write(new byte[] {(byte) (terminal.isPresent() ? 't' : 'p')}, false);
            terminal.ifPresent(this::followSize);
            Tasks.run(() -> copyInput(), Tasks.onPlatformThread("stream-input"));
            return copyOutput();
        } catch (IOException e) {
            throw new Failure("The program was stopped before its end.", e);
        } finally {
            hasEnded = true;
            terminal.ifPresent(RawTerminal::close);
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
        }
    }

    private void send(char type, byte[] content) {
        stream.write(
                ByteBuffer.allocate(1 + Short.BYTES + content.length)
                        .put((byte) type)
                        .putShort((short) content.length)
                        .put(content)
                        .array(),
                false);
    }

    private void sendSize(RawTerminal.Size size) {
        send(
                'r',
                ByteBuffer.allocate(2 * Short.BYTES)
                        .putShort((short) size.rows())
                        .putShort((short) size.columns())
                        .array());
    }

    private void followSize(RawTerminal terminal) {
        RawTerminal.Size first = terminal.size();
        sendSize(first);
        Tasks.run(() -> {
            for (RawTerminal.Size sent = first; !hasEnded; LockSupport.parkNanos(RESIZE_INTERVAL.toNanos())) {
                RawTerminal.Size size = terminal.size();
                if (!size.equals(sent)) {
                    sendSize(size);
                    sent = size;
                }
            }
        });
    }

    /** The program must not take a part of its input for all, so a failure closes the stream. */
    private void copyInput() {
        byte[] buffer = new byte[FRAME_BYTES_MAX];
        try {
            for (int count = context.input().read(buffer);
                    count >= 0;
                    count = context.input().read(buffer)) {
                send('i', Arrays.copyOf(buffer, count));
            }
            send('e', new byte[0]);
        } catch (IOException | Failure _) {
            stream.close();
        }
    }

    private int copyOutput() throws IOException {
        DataInputStream frames = new DataInputStream(stream);
        while (true) {
            int type = frames.readUnsignedByte();
            byte[] content = new byte[frames.readUnsignedShort()];
            frames.readFully(content);
            if (type == 'o') {
                if (!context.screen().write(content)) {
                    return BROKEN_PIPE;
                }
            } else if (type == 'e') {
                context.screen().err().append(Bytes.wrap(content).toUtf8()).flush();
            } else {
                return Byte.toUnsignedInt(content[0]);
            }
        }
    }
}
