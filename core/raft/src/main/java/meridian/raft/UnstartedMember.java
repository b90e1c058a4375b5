package meridian.raft;

import meridian.base.Address;

/**
 * A member that was added before its node ever ran. It does not count yet; the node that joins from this address takes
 * its place.
 *
 * @param peer its future peer address
 * @param learner whether it joins without a vote
 */
public record UnstartedMember(Address peer, boolean learner) {}
