package meridian.terminal;

import static meridian.testkit.Await.await;

import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.command.ApiFailure;
import meridian.command.ExitCode;
import meridian.component.Component;
import meridian.console.ConsoleComponent;
import meridian.coordination.CoordinationComponent;
import meridian.etcd.EtcdComponent;
import meridian.server.Refusal;
import meridian.spaces.SpacesComponent;
import meridian.testcluster.TestCluster;
import meridian.time.TimeComponent;

/** Runs command lines against a {@link TestCluster}. Words are separated by single spaces; all passwords are "secret". */
public final class ClusterCommands {
    /** The components that commands need on the nodes. Add them before the component under test. */
    public static final List<Component<?>> REQUIRED = List.of(
            new TimeComponent(),
            new CoordinationComponent(),
            new SpacesComponent(),
            new EtcdComponent(),
            new ConsoleComponent());

    private static final String PASSWORD = "secret\n";
    private static final Metadata.Key<String> OUTCOME =
            Metadata.Key.of("meridian-outcome", Metadata.ASCII_STRING_MARSHALLER);

    private final Terminal terminal;
    private final Path home;

    public ClusterCommands(TestCluster cluster) {
        this(cluster.home(), cluster.components());
    }

    /** For the cluster in {@code home/data}, which need not exist yet. */
    public ClusterCommands(Path home, List<Component<?>> components) {
        this.terminal = new Terminal(components);
        this.home = home;
    }

    /** Sets an environment variable for the next commands. */
    public ClusterCommands with(String variable, String value) {
        terminal.set(variable, value);
        return this;
    }

    /** Runs a command that must succeed, and returns its standard output. Only a request that was not applied is retried. */
    public String done(String line) {
        return pipe(PASSWORD, words(line));
    }

    /** As {@link #done}, with the given standard input, and words that may contain spaces. */
    public String pipe(String input, String... words) {
        int code = await(String.join(" ", words) + " to be applied", () -> execute(input, words), _ -> !notApplied());
        if (code != ExitCode.OK) {
            throw new AssertionError(
                    String.join(" ", words) + " exited with " + code + ": " + terminal.out() + terminal.err(),
                    terminal.failure().orElse(null));
        }
        return terminal.out();
    }

    /** Runs a command that must fail, and returns both output streams. Only a request that was not applied is retried. */
    public String fails(String line) {
        return fails(List.of(words(line)));
    }

    /** As above, for another user of the machine, who reaches the first node but cannot read the cluster's folder. */
    public static String failsWithoutSecret(TestCluster cluster, String line) {
        return new ClusterCommands(cluster.home().resolve("other-user"), cluster.components())
                .fails(line + " --endpoints 127.0.0.1:" + cluster.port(0, "client"));
    }

    /** As above, with words that may contain spaces. */
    public String fails(List<String> words) {
        String line = String.join(" ", words);
        int code = await(
                line + " to be applied", () -> execute(PASSWORD, words.toArray(String[]::new)), _ -> !notApplied());
        if (code == ExitCode.OK) {
            throw new AssertionError(line + " succeeded: " + terminal.out() + terminal.err());
        }
        return terminal.out() + terminal.err();
    }

    /** Runs a command once, and returns both output streams, whatever its exit code is. */
    public String run(String line) {
        exitCode(line);
        return terminal.out() + terminal.err();
    }

    /** Runs a command once. */
    public int exitCode(String line) {
        return execute(PASSWORD, words(line));
    }

    /** Polls with a command until its output contains the regular expression. */
    public void until(String line, String regex) {
        await(
                line + " to print " + regex,
                () -> run(line),
                Pattern.compile(regex).asPredicate());
    }

    /** The standard error of the last command. */
    public String err() {
        return terminal.err();
    }

    /** Returns the standard output of the last command, which may still be running. */
    public String out() {
        return terminal.out();
    }

    /** Creates the users root and anna, gives anna the role clerk with these grants, and enables access control. */
    public void enableAccessControl(String... grants) {
        List.of("user add root", "user add anna", "role add clerk", "user grant root root", "user grant anna clerk")
                .forEach(this::done);
        List.of(grants).forEach(grant -> done("role grant clerk " + grant));
        done("access on");
    }

    /** Undoes {@link #enableAccessControl}, for the next test on the same cluster. */
    public void disableAccessControl() {
        List.of("access off --user root", "user delete root", "user delete anna", "role delete clerk")
                .forEach(this::done);
    }

    private int execute(String input, String... words) {
        terminal.clear();
        terminal.type(input);
        return terminal.execute(home, words);
    }

    private boolean notApplied() {
        return terminal.failure().filter(ClusterCommands::isNotApplied).isPresent();
    }

    /** Refusals such as "permission denied" are not applied either, but have another status code, and are final. */
    private static boolean isNotApplied(Exception failure) {
        if (failure instanceof ApiFailure api) {
            return api.is(Refusal.Code.UNAVAILABLE);
        }
        return Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE
                && Optional.ofNullable(Status.trailersFromThrowable(failure))
                        .map(trailers -> trailers.get(OUTCOME))
                        .filter("not-applied"::equals)
                        .isPresent();
    }

    private static String[] words(String line) {
        return line.split(" ", -1);
    }
}
