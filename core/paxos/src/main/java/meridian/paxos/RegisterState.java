package meridian.paxos;

import java.util.ArrayList;
import java.util.List;

/**
 * The value that acceptors agree on: the content, and enough history for a proposer to determine whether an apparently
 * failed round took effect.
 *
 * @param writes the ballot of each proposer's last write, oldest first. One is enough, as a proposer has one proposal
 *     per key at a time
 * @param since includes every proposer that wrote above this ballot
 */
public record RegisterState(Content content, List<Ballot> writes, Ballot since) {
    static RegisterState absent(Ballot since) {
        return new RegisterState(Content.ABSENT, List.of(), since);
    }

    RegisterState written(Content next, Ballot ballot, int writersMax) {
        List<Ballot> kept = new ArrayList<>(writes);
        kept.removeIf(each -> each.proposer() == ballot.proposer());
        kept.add(ballot);
        Ballot forgotten = kept.size() > writersMax ? since.max(kept.removeFirst()) : since;
        return new RegisterState(next, List.copyOf(kept), forgotten);
    }
}
