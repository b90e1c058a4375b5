package meridian.deploy.build;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;

/** Packs the {@link Chunks} of an archive into the parts of its upload. A chunk that an earlier build has is only named. */
final class PartWriter {
    private final String application;
    private final String hash;
    private final BuildApi.@Nullable Base base;
    private final Map<Long, Long> known;
    private final Consumer<BuildApi.Part> consumer;
    private final ByteArrayOutputStream data = new ByteArrayOutputStream();
    private final List<BuildApi.Copy> copies = new ArrayList<>();
    private int index;
    private int size;

    PartWriter(String application, String hash, BuildApi.@Nullable Base base, Consumer<BuildApi.Part> consumer) {
        this.application = application;
        this.hash = hash;
        this.base = base;
        this.known = base == null ? Map.of() : Chunks.offsetsIn(base.index());
        this.consumer = consumer;
    }

    void add(byte[] chunk) {
        Long offset = known.isEmpty() ? null : known.get(Chunks.fingerprint(chunk));
        int done = 0;
        while (done < chunk.length) {
            int length = Math.min(chunk.length - done, BuildApi.PART_BYTES - size);
            if (offset == null) {
                data.write(chunk, done, length);
            } else {
                addCopy(new BuildApi.Copy(size, offset + done, length));
            }
            done += length;
            size += length;
            if (size == BuildApi.PART_BYTES) {
                finishPart();
            }
        }
    }

    /** Joins it to the previous one if it can, since the node reads each separately. */
    private void addCopy(BuildApi.Copy next) {
        BuildApi.Copy last = copies.isEmpty() ? null : copies.getLast();
        if (last != null && last.to() + last.length() == next.to() && last.from() + last.length() == next.from()) {
            copies.set(copies.size() - 1, new BuildApi.Copy(last.to(), last.from(), last.length() + next.length()));
        } else {
            copies.add(next);
        }
    }

    void finishPart() {
        if (size == 0) {
            return;
        }
        BuildApi.Reuse reuse =
                base == null || copies.isEmpty() ? null : new BuildApi.Reuse(base.hash(), List.copyOf(copies));
        consumer.accept(new BuildApi.Part(application, hash, index++, Bytes.wrap(data.toByteArray()), reuse));
        data.reset();
        copies.clear();
        size = 0;
    }
}
