package meridian.postgres.failover;

/**
 * What is recorded about the last election.
 *
 * @param start the position of its winner
 * @param completeSince the oldest timeline since which each election has included the last primary; 0 if this one did not
 */
public record Election(Position start, long completeSince) {}
