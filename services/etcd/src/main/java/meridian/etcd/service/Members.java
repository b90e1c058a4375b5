package meridian.etcd.service;

import io.etcd.jetcd.api.MemberAddRequest;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.etcd.EtcdErrors;
import meridian.raft.Member;
import meridian.raft.UnstartedMember;
import meridian.store.Store;

/** Translates members. As in etcd, a member is added by its peer address, and has a name once it has started. */
public final class Members {
    private Members() {}

    static List<io.etcd.jetcd.api.Member> translate(Store.Members members, boolean peerTls) {
        List<io.etcd.jetcd.api.Member> translated = new ArrayList<>();
        members.started().forEach(member -> translated.add(translate(member, peerTls)));
        members.unstarted().forEach(member -> translated.add(translate(member, peerTls)));
        return translated;
    }

    static io.etcd.jetcd.api.Member translate(Member member, boolean peerTls) {
        io.etcd.jetcd.api.Member.Builder translated = builder(member.peer(), member.learner(), peerTls)
                .setName(member.node().name());
        if (!member.client().isEmpty()) {
            translated.addClientURLs(member.client());
        }
        return translated.build();
    }

    static io.etcd.jetcd.api.Member translate(UnstartedMember member, boolean peerTls) {
        return builder(member.peer(), member.learner(), peerTls).build();
    }

    private static io.etcd.jetcd.api.Member.Builder builder(Address peer, boolean learner, boolean peerTls) {
        return io.etcd.jetcd.api.Member.newBuilder()
                .setID(Identity.number(peer))
                .addPeerURLs((peerTls ? "https://" : "http://") + peer)
                .setIsLearner(learner);
    }

    static Member find(List<Member> members, long number) {
        for (Member member : members) {
            if (Identity.number(member.peer()) == number) {
                return member;
            }
        }
        throw EtcdErrors.because(EtcdErrors.MEMBER_NOT_FOUND);
    }

    /** The peer address of the member with this ID. */
    static Address peer(Store.Members members, long number) {
        return peers(members)
                .filter(peer -> Identity.number(peer) == number)
                .findFirst()
                .orElseThrow(() -> EtcdErrors.because(EtcdErrors.MEMBER_NOT_FOUND));
    }

    private static Stream<Address> peers(Store.Members members) {
        return Stream.concat(
                members.started().stream().map(Member::peer),
                members.unstarted().stream().map(UnstartedMember::peer));
    }

    /** The new member that a request describes; it must not exist yet. */
    static UnstartedMember toAdd(MemberAddRequest request, Store.Members members) {
        if (request.getPeerURLsCount() != 1) {
            throw EtcdErrors.because(EtcdErrors.BAD_MEMBER_URLS);
        }
        Address peer = parse(request.getPeerURLs(0));
        if (peers(members).anyMatch(peer::equals)) {
            throw EtcdErrors.because(EtcdErrors.PEER_URL_EXISTS);
        }
        return new UnstartedMember(peer, request.getIsLearner());
    }

    private static Address parse(String url) {
        try {
            URI uri = new URI(url);
            boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (!web
                    || uri.getHost() == null
                    || uri.getPort() < 0
                    || !uri.getPath().isEmpty()) {
                throw EtcdErrors.because(EtcdErrors.BAD_MEMBER_URLS);
            }
            return Address.parse(uri.getHost() + ":" + uri.getPort());
        } catch (URISyntaxException | IllegalArgumentException _) {
            throw EtcdErrors.because(EtcdErrors.BAD_MEMBER_URLS);
        }
    }
}
