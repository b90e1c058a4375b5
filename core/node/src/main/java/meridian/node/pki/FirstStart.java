package meridian.node.pki;

import java.time.Duration;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.store.Accounts;

/**
 * What {@code meridian init} leaves for the first start of a new cluster. The node applies it before it opens a port for clients, so
 * the cluster never serves without access control. A crash repeats it.
 *
 * @param joinSecret of the first join token
 */
public record FirstStart(Authorities.Pem authorities, String rootPassword, String joinSecret) {
    /** How long the first join token is valid. */
    public static final Duration TOKEN_LIFE = Duration.ofDays(1);

    /** A cluster that was restored from a backup keeps its users and its CAs. */
    void apply(NodeContext node, StoredAuthorities stored, JoinTokens tokens) {
        SystemState state = node.state();
        state.catchUp();
        if (stored.get().isEmpty()) {
            Accounts accounts = node.store().accounts();
            if (node.access().state().user(Access.ROOT).isEmpty()) {
                state.await(accounts.addUser(Access.ROOT, rootPassword));
            }
            state.await(accounts.change(new AccessChange.GrantRole(Access.ROOT, Access.ROOT)));
            if (!node.access().state().enabled()) {
                state.await(accounts.enable());
            }
            tokens.add(joinSecret, TOKEN_LIFE);
            stored.add(authorities);
        }
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "FirstStart";
    }
}
