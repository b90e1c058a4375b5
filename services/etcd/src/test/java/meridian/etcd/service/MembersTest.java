package meridian.etcd.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.MemberAddRequest;
import java.util.List;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.etcd.ScriptedStore;
import meridian.raft.Member;
import meridian.raft.UnstartedMember;
import meridian.store.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembersTest {
    private static final Member N1 = ScriptedStore.member(new NodeId("n1"), 4001);
    private static final UnstartedMember N2 = new UnstartedMember(new Address("127.0.0.1", 4002), false);

    private static UnstartedMember added(String url) {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(url)
                .setIsLearner(true)
                .build();
        return Members.toAdd(request, new Store.Members(List.of(N1), List.of(N2)));
    }

    @Test
    void a_member_is_added_by_its_address_alone() {
        assertThat(added("http://10.0.0.4:7001")).isEqualTo(new UnstartedMember(new Address("10.0.0.4", 7001), true));
        assertThat(added("https://machine-4.example:7001").peer()).isEqualTo(new Address("machine-4.example", 7001));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.4:7001",
                "http://10.0.0.4",
                "http://10.0.0.4:7001/path",
                "ftp://10.0.0.4:7001",
                "http://10.0.0.4:99999",
                ""
            })
    void an_invalid_peer_address_is_refused(String url) {
        assertThatThrownBy(() -> added(url)).hasMessage("etcdserver: given member URLs are invalid");
    }

    @Test
    void an_address_that_is_taken_is_refused() {
        assertThatThrownBy(() -> added("http://127.0.0.1:4001")).hasMessage("etcdserver: Peer URLs already exists");
        assertThatThrownBy(() -> added("http://127.0.0.1:4002")).hasMessage("etcdserver: Peer URLs already exists");
    }

    @Test
    void a_member_keeps_its_id_when_it_starts() {
        UnstartedMember before = new UnstartedMember(N1.peer(), true);
        assertThat(Members.translate(before, false).getID())
                .isEqualTo(Members.translate(N1, false).getID());
        assertThat(Members.translate(before, false).getName()).isEmpty();
    }

    @Test
    void a_member_is_reported_with_its_addresses() {
        io.etcd.jetcd.api.Member reported = Members.translate(N1, false);
        assertThat(reported.getName()).isEqualTo("n1");
        assertThat(reported.getPeerURLsList()).containsExactly("http://127.0.0.1:4001");
        assertThat(reported.getClientURLsList()).containsExactly(N1.client());
        assertThat(reported.getID()).isEqualTo(Identity.number(N1.peer()));
        assertThat(Members.translate(N1, true).getPeerURLsList()).containsExactly("https://127.0.0.1:4001");
    }
}
