package meridian.command;

/**
 * What {@code meridian login} has stored for a cluster.
 *
 * @param endsMillis the latest end, in Unix time
 * @param isSession whether it is a person's session, which can create further tokens, or a workload's token
 */
public record SavedLogin(String user, String token, long endsMillis, boolean isSession) {
    /**
     * {@code meridian env} sets this to the id of the token that it prints. Commands then prefer the saved login to that token, which expires
     * sooner.
     */
    public static final String VARIABLE = "MERIDIAN_LOGIN_TOKEN_ID";

    /** Omits the token. */
    @Override
    public String toString() {
        return user;
    }
}
