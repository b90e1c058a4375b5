package meridian.postgres.command;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.component.ClientProtocol;
import meridian.postgres.server.Login;

/** The environment of {@code psql} and other clients of libpq. */
public final class LibpqVariables {
    /** The role of all clients while access control is off. */
    public static final String DEFAULT_USER = Login.OPEN.role();

    public static final String DATABASE = "PGDATABASE";

    /** Libpq does not read it, but most frameworks do. */
    public static final String URL = "DATABASE_URL";

    private LibpqVariables() {}

    public static String url(ClientProtocol.Target target, String database) {
        String credentials = target.login()
                .map(login -> escaped(login.user()) + ":" + escaped(login.token()))
                .orElse(DEFAULT_USER);
        String url = "postgresql://" + credentials + "@" + target.addresses().getFirst() + "/" + escaped(database);
        if (target.tls().isEmpty()) {
            return url;
        }
        return url + "?sslmode=verify-full&sslrootcert="
                + escaped(target.tls().get().authorities().toString());
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    public static Map<String, String> of(ClientProtocol.Target target) {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("PGHOST", target.addresses().getFirst().host());
        variables.put("PGPORT", Integer.toString(target.addresses().getFirst().port()));
        variables.put("PGUSER", target.login().map(ClientProtocol.Login::user).orElse(DEFAULT_USER));
        target.login().ifPresent(login -> variables.put("PGPASSWORD", login.token()));
        target.tls().ifPresent(tls -> {
            variables.put("PGSSLMODE", "verify-full");
            variables.put("PGSSLROOTCERT", tls.authorities().toString());
            Optional.ofNullable(tls.certificate()).ifPresent(file -> variables.put("PGSSLCERT", file.toString()));
            Optional.ofNullable(tls.key()).ifPresent(file -> variables.put("PGSSLKEY", file.toString()));
        });
        return variables;
    }
}
