package meridian.registry.catalog;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import meridian.base.Bytes;

/** A row of the catalog. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
public sealed interface Row
        permits CatalogNode,
                Instance,
                Check,
                KvEntry,
                KvEntry.Value,
                KvEntry.LockDelay,
                Session,
                PreparedQuery,
                UserEvent {
    Bytes primaryKey();

    /** Returns its entries in the secondary indexes. The catalog appends the primary key to each. */
    default List<Bytes> secondaryKeys() {
        return List.of();
    }
}
