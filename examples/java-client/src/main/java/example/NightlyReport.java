package example;

import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import meridian.client.LockHold;
import meridian.client.Meridian;
import meridian.client.Operation;

/** Writes a report once a day, however many machines run this. */
public final class NightlyReport {
    public static void main(String[] arguments) throws InterruptedException {
        String addresses = arguments.length == 0 ? "127.0.0.1:2379" : arguments[0];
        String key = "report/" + LocalDate.now(ZoneOffset.UTC);
        try (Meridian client = Meridian.connect(addresses)) {
            Optional<LockHold> hold = client.lock("nightly-report").tryLock(Duration.ofSeconds(5));
            if (hold.isEmpty()) {
                System.out.println("Another machine is at it.");
                return;
            }
            try (LockHold held = hold.get()) {
                if (client.kv().get(key).isPresent()) {
                    System.out.println(key + " is there already.");
                    return;
                }
                String report = "all is well";
                // A holder that lost the lock during a pause writes nothing.
                boolean written = client.kv()
                        .txn()
                        .ifHeld(held)
                        .then(Operation.put(key, report))
                        .commit()
                        .succeeded();
                System.out.println(written ? key + " = " + report : "The lock was lost meanwhile.");
            }
        }
    }
}
