package meridian.command;

import picocli.CommandLine.Option;

/** The option {@code --yes} of a command that destroys data. */
public final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean confirmed;

    /**
     * Returns only if the user has confirmed the action.
     *
     * @param action continues the sentence "This deletes"
     */
    public void require(String action) {
        if (confirmed) {
            return;
        }
        String warning = Text.printable("This deletes " + action + ".");
        String answer = Screen.terminal()
                .orElseThrow(() -> new Failure(warning + " Confirm it with --yes."))
                .readLine("%s Continue? [y/N] ", warning);
        if (answer == null || !answer.strip().matches("(?i)y(es)?")) {
            throw new Failure("Nothing was deleted.");
        }
    }
}
