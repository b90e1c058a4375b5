package meridian.client.internal;

import meridian.client.Bytes;
import meridian.client.Fence;
import meridian.client.Session;

/**
 * A holder's key under a name, once its turn has come.
 *
 * @param doubtful whether it was requested more than once, so that an earlier node may still withdraw it
 */
public record Ticket(Session session, Bytes key, Fence fence, boolean doubtful) {}
