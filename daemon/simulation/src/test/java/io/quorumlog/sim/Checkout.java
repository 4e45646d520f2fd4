package io.quorumlog.sim;

import java.net.URISyntaxException;
import java.nio.file.Path;

/** Finds files in the checkout that these classes were built in, whatever the working directory is. */
final class Checkout {
    private Checkout() {}

    /** Resolves a path that is relative to the root of the checkout. */
    static Path resolve(final String path) {
        try {
            final Path testClasses = Path.of(Checkout.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return testClasses.resolve("../../../..").resolve(path).normalize();
        } catch (final URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
