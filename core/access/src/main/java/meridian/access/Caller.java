package meridian.access;

/**
 * The identity behind a request. The {@link Authorizer} checks its permissions, in the state in which the request would
 * be executed.
 */
public sealed interface Caller {
    Caller NODE = new Node();
    Caller OWNER = new Owner();
    Caller ANONYMOUS = new Anonymous();
    Caller UNAUTHENTICATED = new Unauthenticated();

    /** Returns the caller's user name, which is empty for the node, its owner and clients without a login. */
    static String nameOf(Caller caller) {
        return switch (caller) {
            case User(String name, long _) -> name;
            case Token(String name, String _) -> name;
            case Certified(String name) -> name;
            case Node(), Owner(), Anonymous(), Unauthenticated() -> "";
        };
    }

    /** The node itself, which has all permissions. */
    record Node() implements Caller {}

    /**
     * A client that has presented the owner's secret of this node. It differs from an anonymous one only in {@link Authorizer#owner},
     * and only on this node: it is encoded as anonymous.
     */
    record Owner() implements Caller {}

    /** A client that has not logged in. */
    record Anonymous() implements Caller {}

    /** A remote client with neither a login nor a certificate: has no permissions, even while access control is off. */
    record Unauthenticated() implements Caller {}

    /**
     * A user authenticated by password.
     *
     * @param since the access revision at which the password was set. A new password, or a recreated user, changes this
     *     number and invalidates the login
     */
    record User(String name, long since) implements Caller {}

    /** A client authenticated by an API token. Invalid once the token is revoked. */
    record Token(String user, String id) implements Caller {}

    /** A client authenticated by certificate: the user of that name, while one exists. */
    record Certified(String name) implements Caller {}
}
