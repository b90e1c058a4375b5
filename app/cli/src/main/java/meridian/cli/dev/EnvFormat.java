package meridian.cli.dev;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.stream.Collectors;
import meridian.server.Json;

/** How environment variables are printed. */
enum EnvFormat {
    shell,
    dotenv,
    /** One line. */
    json,
    /** A file {@code application.properties}. */
    spring;

    String format(Map<String, String> variables) {
        if (this == json) {
            ObjectNode object = Json.object();
            variables.forEach(object::put);
            return object.toString();
        }
        return variables.entrySet().stream()
                .map(each -> (this == shell ? "export " : "") + each.getKey() + "=" + quote(each.getValue()))
                .collect(Collectors.joining("\n"));
    }

    /** Only where necessary, because Docker's {@code --env-file} keeps quotes. */
    private String quote(String value) {
        if (this == spring) {
            return value.replace("\\", "\\\\");
        }
        return value.matches("[\\w.,:/@%+=-]*") ? value : "'" + value.replace("'", "'\\''") + "'";
    }
}
