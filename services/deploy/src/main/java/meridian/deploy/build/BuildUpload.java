package meridian.deploy.build;

import java.io.OutputStream;
import java.util.List;
import java.nio.file.Path;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import meridian.api.LocalFiles;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.base.Poll;
import meridian.command.ApiCall;
import meridian.command.ApiFailure;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Sends local files to the cluster as builds, unless it has them. It runs in a command. */
public record BuildUpload(String application, LocalFiles files) {
    private static final int PARTS_IN_FLIGHT = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** @param name for messages */
    private record Source(String name, Archiver archiver) {}

    private interface Archiver {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Sends a file or a folder, and returns the build's hash. */
    public String send(String path) {
        return send(new Source(path, out -> BuildArchive.write(files.resolve(path), files.file(), out)));
    }

    /** Sends several files or folders as one build, and returns its hash. */
    public String sendAll(String name, List<String> paths) {
        List<Path> sources = paths.stream().map(files::resolve).toList();
        return send(new Source(name, out -> BuildArchive.writeAll(sources, files.file(), out)));
    }

    /** The files are read twice, so that they need no temporary copy. */
    private String send(Source source) {
        MessageDigest digest = Hashes.sha256();
        AtomicLong size = new AtomicLong();
        read(source, (_, part) -> {
            digest.update(part);
            size.addAndGet(part.length);
        });
        String hash = HexFormat.of().formatHex(digest.digest());
        if (files.uploads()) {
            BuildApi.Missing missing = call(BuildApi.BEGIN, new BuildApi.Begin(application, hash, size.get()));
            if (!missing.complete()) {
                sendParts(source, hash, Set.copyOf(missing.parts()));
                var _ = call(BuildApi.FINISH, new BuildApi.Finish(application, hash));
                files.screen().print(Text.printable("Uploaded " + source.name + " (" + Formats.bytes(size.get()) + ")."));
            }
        }
        return hash;
    }

    private void sendParts(Source source, String hash, Set<Integer> missing) {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        try {
            read(source, (index, part) -> {
                if (missing.contains(index)) {
                    inFlight.add(Tasks.supply(
                            () -> call(BuildApi.PART, new BuildApi.Part(application, hash, index, Bytes.wrap(part)))));
                }
                if (inFlight.size() == PARTS_IN_FLIGHT) {
                    inFlight.remove().join();
                }
            });
            inFlight.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof Failure failure ? failure : e;
        }
    }

    /** Each call can be repeated without harm. */
    private <Q, R> R call(ApiCall<Q, R> call, Q request) {
        AtomicReference<R> response = new AtomicReference<>();
        boolean sent = Poll.until(TIMEOUT, () -> {
            try {
                response.set(call.send(files.cluster().waiting(TIMEOUT), request));
                return true;
            } catch (ApiFailure e) {
                if (e.is(Refusal.Code.BUSY)) {
                    return false;
                }
                throw e;
            }
        });
        if (!sent) {
            throw new Failure("The node is too busy for the upload. Run the command again to continue it.");
        }
        return Objects.requireNonNull(response.get());
    }

    private void read(Source source, BiConsumer<Integer, byte[]> parts) {
        ByteArrayOutputStream cutter = new ByteArrayOutputStream() {
            private int index;

            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                for (int done = 0; done < length; ) {
                    int step = Math.min(length - done, BuildApi.PART_BYTES - count);
                    super.write(bytes, offset + done, step);
                    done += step;
                    if (count == BuildApi.PART_BYTES) {
                        flush();
                    }
                }
            }

            // The archive calls this only at its end.
            @Override
            public void flush() {
                if (count > 0) {
                    parts.accept(index++, toByteArray());
                    reset();
                }
            }
        };
        try {
            source.archiver.writeTo(cutter);
        } catch (NoSuchFileException e) {
            throw new Failure(Text.printable("The build " + e.getFile() + " does not exist. Nothing was changed."), e);
        } catch (IOException | IllegalArgumentException e) {
            throw new Failure(
                    Text.printable("Failed to read " + source.name + ": " + e.getMessage() + ". A file "
                            + BuildArchive.IGNORE_FILE + " in it can leave out paths."),
                    e);
        }
    }
}
