package meridian.component;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.access.ApiToken;
import meridian.access.Caller;

/** Logins through identity providers, as other components use them. Methods may block, and throw {@link meridian.server.Refusal}, unless they say otherwise. */
public interface SingleSignOn {
    /** The names of its cookies contain this. */
    String COOKIE = "meridian-login";

    /** A person who has logged in at a gateway. */
    record Visitor(
            String user, String provider, String subject, String email, List<String> groups, List<String> roles) {}

    /** @param cookies the values of the headers {@code Set-Cookie} */
    record Redirect(String location, List<String> cookies) {}

    /**
     * A browser's request.
     *
     * @param origin the scheme, the host and the port that it has used
     * @param cookies its header {@code Cookie}
     * @param from its IP address
     */
    record Browser(String origin, String cookies, String from) {}

    /** Returns the service if the caller is a person who has logged in through it. */
    static Optional<SingleSignOn> ofSession(NodeContext node, Caller caller) {
        return node.services().find(SingleSignOn.class).filter(service -> service.isSession(caller));
    }

    /** Returns a short-lived token for the workload whose identity token this is. */
    ApiToken.Issued exchange(String identityToken, String from);

    boolean isSession(Caller caller);

    /** Creates a token that ends with the caller's session, or earlier with a time to live other than zero. */
    ApiToken.Issued createToken(Caller session, String title, Duration timeToLive);

    /** Ends the session that has this token, if there is one. */
    void logOut(String token, String from);

    Gateway gateway();

    /** The sessions of a gateway's visitors. Each is valid for one origin, and at no other port of the cluster. */
    interface Gateway {
        String CALLBACK = "/.meridian/callback";
        String LOGOUT = "/.meridian/logout";

        /** Returns the browser's visitor, by the state that this node has applied. It does not block. */
        Optional<Visitor> visitor(Browser browser);

        /** Waits until {@link #visitor} knows the browser's session, if another node has just created it. */
        void catchUp(Browser browser);

        /** Sends the browser to the provider, and after the login to the path. */
        Redirect begin(Browser browser, String provider, String path);

        /** Handles the request for {@link #CALLBACK}. */
        Redirect complete(Browser browser, String query);

        /** Ends the browser's session, and returns the header {@code Set-Cookie} that deletes its cookie. */
        String logOut(Browser browser);
    }
}
