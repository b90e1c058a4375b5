package meridian.registry.catalog;

import java.util.HexFormat;
import meridian.base.Bytes;

/**
 * An event that a client has fired in a datacenter.
 *
 * @param number counts the events of its datacenter
 * @param nodeFilter this and the next two are regular expressions for the agents that list it; empty for all
 */
public record UserEvent(
        String datacenter,
        long number,
        String id,
        String name,
        String base64,
        String nodeFilter,
        String serviceFilter,
        String tagFilter)
        implements Row {
    public UserEvent numbered(long next) {
        return new UserEvent(datacenter, next, id, name, base64, nodeFilter, serviceFilter, tagFilter);
    }

    @Override
    public Bytes primaryKey() {
        return Keyspace.EVENT.key(datacenter, HexFormat.of().toHexDigits(number));
    }
}
