package meridian.main;

import meridian.cli.Cli;
import meridian.cli.local.Installation;

/** Runs the {@code meridian} command with all components. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        System.exit(Cli.execute(Installation.current(Components.ALL), arguments));
    }
}
