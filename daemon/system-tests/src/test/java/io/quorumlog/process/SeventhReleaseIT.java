package io.quorumlog.process;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Release 0.7 beside this version. */
@Tag("slow")
final class SeventhReleaseIT extends RulesReleaseFixture {
    SeventhReleaseIT() {
        super("6f96e1b", Level.VERSION_0_7);
    }

    @Test
    void rollingUpgradeKeepsKeysRulesAndRates() throws IOException {
        upgradeAndDowngradeInRounds();
    }
}
