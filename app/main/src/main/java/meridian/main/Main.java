package meridian.main;

import meridian.cli.Cli;
import meridian.cli.local.Installation;

/** Runs the {@code meridian} command with all components. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        Thread.ofPlatform().daemon().name("open-jars").start(Main::openJars);
        System.exit(Cli.execute(Installation.current(Components.ALL), arguments));
    }

    /** Protobuf looks for classes that do not exist, and the first such lookup opens every jar. That can overlap with parsing. */
    private static void openJars() {
        var _ = ClassLoader.getSystemResource("meridian/absent");
    }
}
