package io.quorumlog.stream;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a test with the options of each kind of XGROUP POLICY. */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@ValueSource(
        strings = {
            "OFF",
            "MAXDELIVER 5 DEADLETTER dead",
            "REDELIVER 60000",
            "REDELIVER 60000 BACKOFF 120000 MAXDELIVER 5 DEADLETTER dead",
            "REDELIVER 60000 MAXPENDING 99",
            "REDELIVER 60000 MAXDELIVER 5 DEADLETTER dead ORDERBY k"
        })
@interface UnderEachPolicy {}
