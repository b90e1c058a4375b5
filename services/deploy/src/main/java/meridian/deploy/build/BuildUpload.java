package meridian.deploy.build;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import meridian.api.LocalFiles;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.base.Poll;
import meridian.command.ApiCall;
import meridian.command.ApiFailure;
import meridian.command.Failure;
import meridian.command.ProgressBar;
import meridian.command.Text;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Sends local files to the cluster as builds, unless it has them. It runs in a command. */
public record BuildUpload(String application, LocalFiles files) {
    private static final int PARTS_IN_FLIGHT = 2;
    private static final int PARTS_ANNOUNCED_MIN = 16;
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
    public String sendAll(String name, List<Path> sources) {
        return send(new Source(name, out -> BuildArchive.writeAll(sources, files.file(), out)));
    }

    /** The files are read twice, so that they need no temporary copy. */
    private String send(Source source) {
        MessageDigest digest = Hashes.sha256();
        AtomicLong size = new AtomicLong();
        read(source, chunk -> {
            digest.update(chunk);
            size.addAndGet(chunk.length);
        });
        String hash = HexFormat.of().formatHex(digest.digest());
        if (!files.uploads()) {
            return hash;
        }
        BuildApi.Missing missing = call(BuildApi.BEGIN, new BuildApi.Begin(application, hash, size.get()));
        if (missing.complete()) {
            return hash;
        }
        String total = Formats.bytes(size.get());
        if (missing.parts().size() >= PARTS_ANNOUNCED_MIN) {
            files.screen().print(Text.printable("Uploading " + source.name + " (" + total + ")."));
        }
        long sent = sendParts(source, hash, missing);
        var _ = call(BuildApi.FINISH, new BuildApi.Finish(application, hash));
        String amount = sent < size.get() ? total + ", of which " + Formats.bytes(sent) + " were new" : total;
        files.screen().print(Text.printable("Uploaded " + source.name + " (" + amount + ")."));
        return hash;
    }

    /** Returns the bytes that it has sent. */
    private long sendParts(Source source, String hash, BuildApi.Missing missing) {
        Set<Integer> left = new HashSet<>(missing.parts());
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        AtomicLong sent = new AtomicLong();
        try (ProgressBar progress = files.screen().progressBar()) {
            PartWriter parts = new PartWriter(application, hash, missing.base(), part -> {
                progress.show(
                        missing.parts().size() - left.size(), missing.parts().size());
                if (left.remove(part.index())) {
                    sent.addAndGet(part.data().length());
                    inFlight.add(Tasks.supply(() -> call(BuildApi.PART, part)));
                }
                if (inFlight.size() == PARTS_IN_FLIGHT) {
                    inFlight.remove().join();
                }
            });
            read(source, parts::add);
            parts.finishPart();
            inFlight.forEach(CompletableFuture::join);
            progress.erase();
        } catch (CompletionException e) {
            throw e.getCause() instanceof Failure failure ? failure : e;
        }
        return sent.get();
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

    private void read(Source source, Consumer<byte[]> consumer) {
        try {
            Chunks chunks = new Chunks(consumer);
            source.archiver.writeTo(chunks);
            chunks.close();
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
