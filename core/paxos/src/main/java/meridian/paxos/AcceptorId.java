package meridian.paxos;

import meridian.base.NodeId;

/**
 * An acceptor's identity.
 *
 * @param incarnation of its folder: an acceptor that lost it has forgotten its promises, and is a different one
 * @param joined the epoch in which it started, empty
 */
public record AcceptorId(NodeId node, long incarnation, long joined) {}
