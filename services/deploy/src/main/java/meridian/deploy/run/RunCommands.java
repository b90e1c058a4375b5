package meridian.deploy.run;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.component.StoredTexts;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Run;
import meridian.server.ApplicationText;
import meridian.server.Refusal;

/**
 * Keeps the commands of {@code app run} out of the rows of their runs, which are in all regions: an argument may be the
 * application's data, such as a customer's address. The row gets a command that refers to a stored text. A node of an
 * earlier version finds no such program, so the run fails there instead of running something else.
 *
 * @param usesObjects says for an application whether that is needed, as it does for its secrets
 */
public record RunCommands(NodeContext node, DeployState state, Predicate<String> usesObjects) {
    private static final String REFERENCE = "meridian-stored-command";

    /** A command cannot have this character. */
    private static final String SEPARATOR = "\0";

    /** A text is written before the row that refers to it, and is kept at least this long. */
    private static final long KEPT_MILLIS = 600_000;

    private StoredTexts texts(String application) {
        return new StoredTexts(node, ResourceType.APPLICATION.id(application));
    }

    /** Returns the command for the row of the run. */
    List<String> store(String application, List<String> command) {
        if (command.isEmpty() || !usesObjects.test(application)) {
            return command;
        }
        String name = node.environment().clock().unixMillis() + "-"
                + HexFormat.of().toHexDigits(node.environment().randomness().nextLong());
        texts(application).put(name, ApplicationText.of(String.join(SEPARATOR, command)));
        return List.of(REFERENCE, name);
    }

    private static boolean isReference(List<String> command) {
        return command.size() == 2 && command.getFirst().equals(REFERENCE);
    }

    /** Returns the command that the user has given, to execute it. */
    List<String> load(String application, Run run) {
        if (!isReference(run.command())) {
            return run.command();
        }
        ApplicationText text = texts(application)
                .get(run.command().getLast())
                .orElseThrow(() -> new Refusal(REFUSED, "its command is no longer stored"));
        return List.of(text.reveal().split(SEPARATOR, -1));
    }

    /** Deletes the commands of the runs that have left the history. Those in it may still be repeated. */
    public void prune(String application) {
        if (!usesObjects.test(application)) {
            return;
        }
        Set<String> used = state.runsOf(application).values().stream()
                .flatMap(runs -> runs.runs().stream())
                .map(Run::command)
                .filter(RunCommands::isReference)
                .map(List::getLast)
                .collect(Collectors.toSet());
        long before = node.environment().clock().unixMillis() - KEPT_MILLIS;
        for (String name : texts(application).names()) {
            if (!used.contains(name) && Long.parseLong(name.split("-", 2)[0]) < before) {
                texts(application).delete(name);
            }
        }
    }

    public void deleteAll(String application) {
        if (usesObjects.test(application)) {
            texts(application).deleteAll();
        }
    }
}
