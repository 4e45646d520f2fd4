package io.quorumlog.stream;

import org.agrona.concurrent.UnsafeBuffer;

/** A stream's SCHEDULE: the field with each message's time, and the stream that the message then moves to. */
public record Schedule(UnsafeBuffer field, UnsafeBuffer target) {}
