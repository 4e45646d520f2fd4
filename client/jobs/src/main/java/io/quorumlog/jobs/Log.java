package io.quorumlog.jobs;

/** Logs the warnings that must also appear while the JVM shuts down. */
final class Log {
    private Log() {}

    static void warn(final String message) {
        // java.util.logging removes its handlers in a shutdown hook, which runs beside the one that closes the workers.
        if (usesDefaultLogging() && isShuttingDown()) {
            System.err.println("WARNING: " + message);
        } else {
            Link.LOG.log(System.Logger.Level.WARNING, message);
        }
    }

    private static boolean usesDefaultLogging() {
        final Module backend = Link.LOG.getClass().getModule();
        return "java.logging".equals(backend.getName()) && System.getProperty("java.util.logging.manager") == null;
    }

    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }
}
