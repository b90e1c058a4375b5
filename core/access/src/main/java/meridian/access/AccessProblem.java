package meridian.access;

/** Authentication and authorization errors. The names are etcd's. */
public enum AccessProblem {
    /** Access control is on, and the caller is unauthenticated. */
    LOGIN_REQUIRED,
    /** The token is unknown, has expired, or was issued for a password that has since changed. */
    INVALID_TOKEN,
    PERMISSION_DENIED,
    LOGIN_FAILED,
    /** Too many failed logins; the next attempt must wait. */
    LOCKED_OUT,
    NOT_ENABLED,
    ROOT_USER_MISSING,
    ROOT_ROLE_MISSING,
    USER_EXISTS,
    USER_NAME_EMPTY,
    USER_NOT_FOUND,
    ROLE_EXISTS,
    ROLE_NAME_EMPTY,
    ROLE_NOT_FOUND,
    ROLE_NOT_GRANTED,
    PERMISSION_NOT_GIVEN,
    PERMISSION_NOT_GRANTED,
    TOKEN_NOT_FOUND,
    /** The user has reached the token limit. */
    TOO_MANY_TOKENS,
    TOKEN_TITLE_TOO_LONG,
    /** The change would leave access control on without any administrator, or give a password to the user of an identity provider. */
    INVALID_MANAGEMENT,
    /** Access control is off, and the caller has not presented the owner's secret. */
    OWNER_REQUIRED;

    /** All protocols end their message for {@link #OWNER_REQUIRED} with this text. */
    public static final String OWNERS_SECRET =
            "the owner's secret while access control is off. The meridian command supplies it for the node's user on the node's machine, and `meridian access secret` prints it. Each node has its own.";
}
