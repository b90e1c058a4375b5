package meridian.registry.write;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import meridian.base.Bytes;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Stored;

/** One step of a write. It checks the caller's permissions against the rows that it finds. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
public sealed interface Command
        permits CatalogCommand, KvCommand, SessionCommand, QueryCommand, FireEvent, Command.IfIndex, Command.Get {
    /** @throws RegistryException to fail the whole write */
    void apply(Edit edit);

    /** Returns a command that applies this one only if the row has not changed. */
    default Command ifUnchanged(Stored<?> row) {
        return new IfIndex(row.row().primaryKey().toUtf8(), row.modifyIndex(), this);
    }

    /** Compare-and-set. The index 0 requires that the row does not exist. */
    record IfIndex(String key, long index, Command then) implements Command {
        @Override
        public void apply(Edit edit) {
            long actual = edit.modifyIndex(Bytes.utf8(key));
            // First, so that a caller without the permission learns nothing about the row.
            then.apply(edit);
            if (actual != index) {
                throw RegistryException.conflict("index is stale");
            }
        }
    }

    /** Returns a row. One that the caller may not read is treated as missing. */
    record Get(String key, boolean required) implements Command {
        @Override
        public void apply(Edit edit) {
            if (edit.catalog()
                    .get(Row.class, Bytes.utf8(key))
                    .filter(found -> edit.permissions().canRead(found.row(), edit.catalog()))
                    .isPresent()) {
                edit.output(Bytes.utf8(key));
            } else if (required) {
                throw RegistryException.conflict("the entry doesn't exist");
            }
        }
    }
}
