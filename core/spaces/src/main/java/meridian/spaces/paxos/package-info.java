/** Spaces without a leader: a node's proposer and acceptor, and the replacement of acceptors. */
@NullMarked
package meridian.spaces.paxos;

import org.jspecify.annotations.NullMarked;
