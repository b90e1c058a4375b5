package meridian.paxos;

import meridian.base.Bytes;

/** Deliberate protocol bugs, injected around the real classes by a faulty disk or network. */
enum Mistake {
    NONE,
    PROMISE_WITHOUT_FSYNC,
    REMOVAL_WITHOUT_FLOOR,
    NO_JOINT_EPOCH,
    READ_TRUSTS_ONE_ACCEPTOR,
    FOUND_WRITE_ANSWERED_AT_ONCE,
    FORGOTTEN_WRITE_APPLIED_AGAIN,
    BALLOT_WITHOUT_EPOCH,
    LOST_FOLDER_ANSWERS;

    Request.Envelope distort(Request.Envelope sent, AcceptorId trusted) {
        Request request = switch (sent.request()) {
            case Request.Prepare(Bytes key, Ballot ballot) -> new Request.Prepare(key, distort(ballot));
            case Request.Accept(Bytes key, Ballot ballot, RegisterState state, Ballot next) ->
                new Request.Accept(key, distort(ballot), state, distort(next));
            default -> sent.request();
        };
        return new Request.Envelope(
                sent.epoch(),
                this == READ_TRUSTS_ONE_ACCEPTOR && request instanceof Request.Read ? trusted : sent.to(),
                request);
    }

    private Ballot distort(Ballot ballot) {
        return this == BALLOT_WITHOUT_EPOCH ? new Ballot(Integer.MAX_VALUE, ballot.time(), ballot.proposer()) : ballot;
    }

    Response distort(Response response) {
        return this == FORGOTTEN_WRITE_APPLIED_AGAIN
                        && response instanceof Response.Found(Ballot accepted, RegisterState state)
                ? new Response.Found(accepted, new RegisterState(state.content(), state.writes(), Ballot.NONE))
                : response;
    }

    /** Whether the request is treated as granted without being sent. */
    boolean skips(Request request) {
        return this == FOUND_WRITE_ANSWERED_AT_ONCE
                && request instanceof Request.Accept accept
                && accept.state().writes().stream()
                        .anyMatch(write ->
                                write.proposer() == accept.ballot().proposer() && !write.equals(accept.ballot()));
    }
}
