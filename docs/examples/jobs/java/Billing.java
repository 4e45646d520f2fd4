import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;

public class Billing {
    static void bill(JobQueue.Job job) throws Exception {
        int quantity = Integer.parseInt(new String(job.fields().get("quantity"), UTF_8));
        if (quantity > 100) {
            throw new JobQueue.RetryLater("out of stock", Duration.ofSeconds(2));
        }
        Thread.sleep(quantity * 100L); // Do the work here, in a way that is safe to repeat.
        System.out.println("processed " + job.id() + " " + quantity);
    }

    public static void main(String[] args) throws Exception {
        try (var queue = new JobQueue("orders", "billing")) {
            if (args.length == 1 && args[0].equals("work")) {
                queue.work(Billing::bill);
            } else if (args.length >= 3 && args[0].equals("send")) {
                var delay = Duration.ofMillis(args.length > 3 ? Long.parseLong(args[3]) : 0);
                System.out.println("sent " + queue.send(args[1], Map.of("order", args[1], "quantity", args[2]), delay));
            } else {
                System.err.println("Usage: Billing work | send ORDER QUANTITY [DELAY_MS]");
                System.exit(1);
            }
        }
    }
}
