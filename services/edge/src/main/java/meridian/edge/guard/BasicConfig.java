package meridian.edge.guard;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Rate;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Basic authentication settings.
 *
 * @param userHeader passes the user name to the origin
 * @param forward whether the origin gets the password
 * @param tries how many wrong passwords one client may send
 */
public record BasicConfig(
        Path users,
        Duration refresh,
        Optional<String> userHeader,
        boolean forward,
        Rate tries,
        int clientsMax,
        Duration remember,
        int rememberedMax,
        int threads,
        int waitingMax) {
    static BasicConfig read(Fields fields) {
        return new BasicConfig(
                fields.folder()
                        .resolve(fields.required("users", Kinds.FILE, "A file with a line NAME:HASH for each user.")),
                fields.value("refresh", Kinds.DURATION, "10s", "How often the file is reloaded."),
                fields.optional("user-header", Kinds.TEXT, "A header that passes the user name to the origin."),
                fields.value("forward", Kinds.YES_OR_NO, "false", "Whether the password is forwarded to the origin."),
                fields.value("tries", RateConfig.RATE, "10/m", "The rate limit for wrong passwords per client."),
                fields.value("clients-max", Kinds.COUNT, "10000", "How many clients are tracked for that limit."),
                fields.value("remember", Kinds.DURATION, "5m", "How long a verified password is cached."),
                fields.value("remembered-max", Kinds.COUNT, "10000", "How many verified passwords are cached."),
                fields.value("threads", Kinds.COUNT, "1", "How many passwords are checked concurrently."),
                fields.value("waiting-max", Kinds.COUNT, "30", "How many passwords may wait to be checked."));
    }
}
