"""Continues the sender's OpenTelemetry trace in each job, through the W3C field traceparent."""

from collections.abc import Callable

from opentelemetry import propagate, trace

from quorumlog import Job, Middleware, OutgoingJob

tracer = trace.get_tracer("jobs")


class Tracing(Middleware):
    def send(self, outgoing: OutgoingJob, call_next: Callable[[], None]) -> None:
        with tracer.start_as_current_span(f"send {outgoing.queue}", kind=trace.SpanKind.PRODUCER):
            headers: dict[str, str] = {}
            propagate.inject(headers)
            outgoing.fields = {**headers, **outgoing.fields}
            call_next()

    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        headers = {name: job.text(name) for name in ("traceparent", "tracestate") if name in job.fields}
        with tracer.start_as_current_span(f"process {job.type}", propagate.extract(headers), trace.SpanKind.CONSUMER):
            call_next()
