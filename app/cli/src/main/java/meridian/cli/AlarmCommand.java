package meridian.cli;

import io.etcd.jetcd.api.AlarmRequest;
import meridian.command.ClusterConnection;
import meridian.command.RemoteCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        description = "Shows alarms, such as an exceeded quota, or clears them.",
        footer = {"", "Examples:", "  meridian alarm", "  meridian alarm --clear"})
final class AlarmCommand extends RemoteCommand {
    @Option(names = "--clear", description = "Clear all alarms.")
    private boolean clear;

    @Override
    protected void run(ClusterConnection session) {
        AlarmRequest.AlarmAction action = clear ? AlarmRequest.AlarmAction.DEACTIVATE : AlarmRequest.AlarmAction.GET;
        session.maintenance()
                .alarm(AlarmRequest.newBuilder().setAction(action).build())
                .getAlarmsList()
                .forEach(alarm -> screen.print((clear ? "cleared " : "") + alarm.getAlarm() + " on member "
                        + Long.toHexString(alarm.getMemberID())));
    }
}
