
/** What the lab has told this process to do wrong. See ../member.go. */
class Orders {
    static final java.util.Map<String, Long> armed = new java.util.concurrent.ConcurrentHashMap<>();
    static volatile long slowUntil;
    static volatile boolean closing;
    static java.io.PrintStream reports;

    static java.util.Map<String, Object> start(String[] args) throws java.io.IOException {
        reports = new java.io.PrintStream(new java.io.FileOutputStream(args[1], true), true);
        var listener = new Thread(Orders::listen);
        listener.setDaemon(true);
        listener.start();

        var config = new java.util.HashMap<String, Object>();
        config.put("bootstrap.servers", args[2]);
        config.put("group.id", args[3]);
        for (int i = 5; i < args.length; i++) {
            String[] setting = args[i].split("=", 2);
            config.put(setting[0], setting[1]);
        }
        return config;
    }

    /** The consumer ignores a setting that it doesn't know, which would hide a wrong name. */
    static void rejectUnknownSettings(java.util.Map<String, Object> config) {
        for (String name : config.keySet()) {
            if (!org.apache.kafka.clients.consumer.ConsumerConfig.configNames().contains(name)) {
                throw new IllegalArgumentException("unknown setting: " + name);
            }
        }
    }

    static void awaitClose() {
        while (!closing) {
            sleep(500);
        }
    }

    static void listen() {
        var in = new java.util.Scanner(System.in);
        while (in.hasNext()) {
            String verb = in.next();
            armed.put(verb, in.nextLong());
            long lasts = in.nextLong();
            if (verb.equals("slow")) {
                slowUntil = System.currentTimeMillis() + lasts;
            }
            closing |= verb.equals("close");
        }
        Runtime.getRuntime().halt(0);
    }

    static long take(String verb) {
        Long ms = armed.remove(verb);
        if (ms == null || ms == 0) {
            return 0;
        }
        reports.println("fault " + verb);
        return ms;
    }

    static void sleep(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the process as an uncaught error would, with no close() of its consumer. */
    static void exhaustHeap() {
        var cache = new java.util.ArrayList<byte[]>();
        try {
            while (true) {
                cache.add(new byte[16 << 20]);
            }
        } catch (OutOfMemoryError e) {
            var thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            Runtime.getRuntime().halt(1);
        }
    }

    static long limitCall(long ms) {
        String timeout = System.getenv("CALL_TIMEOUT_MS");
        return timeout == null ? ms : Math.min(ms, Long.parseLong(timeout));
    }

    static void handle(int partition, long offset) {
        if (take("leak") > 0) {
            exhaustHeap();
        }
        if (take("fail") > 0) {
            throw new IllegalStateException("the downstream service answered 503");
        }
        if (System.currentTimeMillis() < slowUntil) {
            reports.println("fault slow");
            sleep(armed.get("slow"));
        }
        sleep(limitCall(take("stall")));
        reports.println("record " + partition + " " + offset);
    }
}
