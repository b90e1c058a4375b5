package meridian.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;

/**
 * Makes a member the only one of its group. It appends that configuration to its own log, as if the leader of the next term had sent
 * it. In Raft a configuration applies as soon as it is in the log, so the member then wins an election with its own vote.
 */
final class ForcedMembers {
    private ForcedMembers() {}

    /** @param applied where the state ends, for a log without entries */
    static AppendEntriesRequestProto append(
            RaftServer.Division division, Member self, Member sender, Position applied) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            last = TermIndex.valueOf(applied.term(), applied.index());
        }
        long term = division.getInfo().getCurrentTerm() + 1;
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(Peers.peerId(sender).toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                division.getMemberId().getGroupId())))
                .setLeaderTerm(term)
                .setLeaderCommit(division.getRaftLog().getLastCommittedIndex())
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(last.getIndex() + 1)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addPeers(Peers.peer(self.withVote()).getRaftPeerProto())));
        if (last.getIndex() >= 0) {
            request.setPreviousLog(last.toProto());
        }
        return request.build();
    }
}
