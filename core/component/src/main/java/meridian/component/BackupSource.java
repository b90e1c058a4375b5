package meridian.component;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Encryption;
import meridian.cluster.ResourceId;

/**
 * A component's part in backups. Its data consists of items, such as topics, and each item is a sequence of records. Runs of records
 * that the previous backup has are not uploaded again, so their order should be stable.
 *
 * <p>One node calls these methods for the whole cluster, on a thread that may block. A component that keeps everything in
 * {@link NodeContext#state} needs none of this.
 */
public interface BackupSource {
    /** Returns the kind of its items, such as {@code topic}. It is stored in backups and must never change. */
    String kind();

    /** Returns the id of the resource whose residency applies to an item. */
    ResourceId resourceOf(String item);

    /**
     * Returns whether its items have positions in the other items, and so must be older than those. They are then copied and restored
     * first.
     */
    default boolean isCopiedFirst() {
        return false;
    }

    /** Writes all items, or throws. It must not start a component that was never used. */
    void backUp(Items items) throws InterruptedException, ExecutionException;

    /** Returns whether a restore under this name would overwrite data. Throws a refusal if no item can have the name. */
    boolean exists(String name) throws InterruptedException, ExecutionException;

    /**
     * Creates an item in the running cluster. After a failure it is called again, possibly on another node, and has to cope with the
     * part that is already there.
     *
     * @param name may differ from the name in the backup
     */
    void restore(String name, Iterator<byte[]> records) throws InterruptedException, ExecutionException;

    /** Returns the results of restoring its items on a schedule, if it does that. */
    default List<Trial> trials() {
        return List.of();
    }

    /** Writes the records of a part that was passed to {@link Items#upload}. Any node may call it. */
    default void read(Part part, Records out) {
        throw new UnsupportedOperationException("a " + kind() + " has no parts");
    }

    /** Restores the sections that belong on this node of a restored cluster. Each node calls it until it returns true. */
    default boolean restoreOnNode(Sections backup) {
        return true;
    }

    /**
     * Data that one node has.
     *
     * @param name tells {@link #read} where it is
     * @param identity as for {@link Records#writeImmutable}
     */
    record Part(String node, String name, String identity, long bytes) {}

    /**
     * The trial restores of an item.
     *
     * @param succeededMillis the time of the last one that worked; 0 if none has
     * @param failing whether the last one has failed
     */
    record Trial(String kind, String name, long succeededMillis, boolean failing) {}

    /** Reads single sections of a backup's items. */
    interface Sections {
        /** Returns the encryption of the cluster that wrote the backup. */
        Encryption encryption();

        /** Returns the records of an item, without those of its other sections. */
        Iterator<byte[]> read(String item, String section);
    }

    /** Returns the next records, up to and without an empty one. */
    static Stream<byte[]> untilEmpty(Iterator<byte[]> records) {
        return Stream.iterate(records.next(), record -> record.length > 0, _ -> records.next());
    }

    /** Receives the items of one component. */
    interface Items {
        /** Begins an item that has the state of this moment. It is left out of the backup unless it is finished. */
        Item begin(String name);

        /** Returns false if there is no destination in the item's residency. If it is begun, it is reported as failed. */
        default boolean hasDestination(String name) {
            return true;
        }

        /** Records an item whose settings keep it out of backups. */
        void exclude(String name, String reason);

        /** Records an item that could not be copied this time. The backup still counts as complete, but the status warns of it. */
        void fail(String name, String reason);

        /**
         * Lets the nodes upload their parts in parallel, unless the previous backup has them.
         *
         * @param stored is called, on any thread, for each part that {@link Records#writeImmutable} will not have to read
         */
        default void upload(List<Part> parts, Consumer<Part> stored) {}
    }

    /** An item that is being written. */
    interface Item extends Records {
        /** @param summary for {@code backup show}, such as {@code 12 keys} */
        void finish(String summary);
    }

    /** Receives records. Its methods block to limit the rate. */
    interface Records {
        /** A record is held in memory, so split large data into records of about 1 MiB. */
        void write(byte[] record);

        /** Ends the records that {@link #untilEmpty} reads. */
        default void writeEmpty() {
            write(new byte[0]);
        }

        /**
         * Writes records that never change. {@code content} does not run if the previous backup has this identity. If it throws, none
         * of its records are written.
         */
        void writeImmutable(String identity, Consumer<Records> content);

        /** Writes records that a restore can skip without downloading them. */
        default void writeSection(String name, Consumer<Records> content) {
            content.accept(this);
        }
    }
}
