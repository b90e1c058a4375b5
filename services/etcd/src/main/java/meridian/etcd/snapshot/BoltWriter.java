package meridian.etcd.snapshot;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.base.Bytes;
import meridian.base.Disk;

/**
 * Writes a bbolt file sequentially, bucket by bucket, in key order. The first pages reference all others, so those go
 * into a temporary file, and the result is assembled at the end.
 */
final class BoltWriter implements AutoCloseable {
    private static final int PAGE = 4096;
    /** Two meta pages, the list of free pages, and the page that lists the buckets. */
    private static final int FIRST_PAGES = 4;

    private static final int ROOT = 3;
    private static final int COPY = 1 << 20;

    private final Disk disk;
    private final Path draft;
    private final Disk.Appender pages;
    private final NavigableMap<Bytes, Bytes> buckets = new TreeMap<>();
    private long next = FIRST_PAGES;

    BoltWriter(Disk disk, Path draft) {
        this.disk = disk;
        this.draft = draft;
        this.pages = disk.create(draft);
        disk.hide(draft);
    }

    /** A page element. A branch has a page where a leaf has a value. */
    private record Element(Bytes key, Bytes value, long page) {
        int bytes() {
            return Bolt.ELEMENT + key.length() + value.length();
        }
    }

    /** The keys and values of one bucket; it exists once it is closed. */
    final class Bucket implements AutoCloseable {
        private final Bytes name;
        private final List<Level> levels = new ArrayList<>();

        private Bucket(String name) {
            this.name = Bytes.utf8(name);
            this.levels.add(new Level(Bolt.LEAF));
        }

        void put(Bytes key, Bytes value) {
            add(0, new Element(key, value, 0));
        }

        private void add(int depth, Element element) {
            if (depth == levels.size()) {
                levels.add(new Level(Bolt.BRANCH));
            }
            Level level = levels.get(depth);
            if (!level.hasCapacityFor(element)) {
                add(depth + 1, level.write());
            }
            level.add(element);
        }

        /** The page at the top of the highest level is the bucket's root. */
        @Override
        public void close() {
            long root = 0;
            for (int depth = 0; depth < levels.size(); depth++) {
                Element written = levels.get(depth).write();
                root = written.page();
                if (depth + 1 < levels.size()) {
                    add(depth + 1, written);
                }
            }
            byte[] header = new byte[Bolt.BUCKET];
            buffer(header).putLong(root);
            buckets.put(name, Bytes.wrap(header));
        }
    }

    /** The page that is being filled on one level of a bucket's tree. */
    private final class Level {
        private final int kind;
        private final List<Element> elements = new ArrayList<>();
        private int bytes = Bolt.PAGE_HEADER;

        Level(int kind) {
            this.kind = kind;
        }

        boolean hasCapacityFor(Element element) {
            return elements.isEmpty() || bytes + element.bytes() <= PAGE;
        }

        void add(Element element) {
            elements.add(element);
            bytes += element.bytes();
        }

        /** Returns the page's element for the parent level. */
        Element write() {
            long id = next;
            byte[] page = page(id, kind, elements, 0);
            pages.write(page);
            next += page.length / PAGE;
            Bytes first = elements.isEmpty() ? Bytes.EMPTY : elements.getFirst().key();
            elements.clear();
            bytes = Bolt.PAGE_HEADER;
            return new Element(first, Bytes.EMPTY, id);
        }
    }

    Bucket bucket(String name) {
        return new Bucket(name);
    }

    /** An element larger than a page overflows into the next ones. */
    private static byte[] page(long id, int kind, List<Element> elements, int flags) {
        int used = Bolt.PAGE_HEADER + elements.stream().mapToInt(Element::bytes).sum();
        int count = Math.max(1, (used + PAGE - 1) / PAGE);
        byte[] bytes = new byte[count * PAGE];
        ByteBuffer page = buffer(bytes);
        page.putLong(id)
                .putShort((short) kind)
                .putShort((short) elements.size())
                .putInt(count - 1);
        int content = Bolt.PAGE_HEADER + elements.size() * Bolt.ELEMENT;
        for (Element element : elements) {
            int offset = content - page.position();
            int keyLength = element.key().length();
            if (kind == Bolt.LEAF) {
                page.putInt(flags)
                        .putInt(offset)
                        .putInt(keyLength)
                        .putInt(element.value().length());
            } else {
                page.putInt(offset).putInt(keyLength).putLong(element.page());
            }
            page.put(content, element.key().array());
            page.put(content + keyLength, element.value().array());
            content += keyLength + element.value().length();
        }
        return bytes;
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Emits the whole file in chunks. */
    void finish(Consumer<byte[]> sink) {
        pages.close();
        sink.accept(meta(0));
        sink.accept(meta(1));
        sink.accept(page(2, Bolt.FREELIST, List.of(), 0));
        List<Element> all = buckets.entrySet().stream()
                .map(bucket -> new Element(bucket.getKey(), bucket.getValue(), 0))
                .toList();
        sink.accept(page(ROOT, Bolt.LEAF, all, Bolt.IS_BUCKET));
        for (long offset = 0; offset < disk.size(draft); offset += COPY) {
            sink.accept(disk.read(draft, offset, COPY));
        }
    }

    private byte[] meta(int number) {
        byte[] bytes = page(number, Bolt.META, List.of(), 0);
        ByteBuffer page = buffer(bytes).position(Bolt.PAGE_HEADER);
        page.putInt(Bolt.MAGIC).putInt(Bolt.VERSION).putInt(PAGE).putInt(0);
        page.putLong(ROOT).putLong(0).putLong(2).putLong(next).putLong(number);
        page.putLong(Bolt.checksum(page, Bolt.PAGE_HEADER));
        return bytes;
    }

    @Override
    public void close() {
        pages.close();
        disk.delete(draft);
    }
}
