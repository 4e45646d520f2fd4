"""Passes the sender's trace on in the field traceparent, and gives each send and each run a span."""

from opentelemetry import context, propagate, trace
from quorumlog import Middleware

tracer = trace.get_tracer("jobs")


class Tracing(Middleware):
    def send(self, outgoing, call_next):
        with tracer.start_as_current_span(f"send {outgoing.queue}", kind=trace.SpanKind.PRODUCER):
            headers = {}
            propagate.inject(headers)
            outgoing.fields = {**headers, **outgoing.fields}
            call_next()

    def run(self, job, call_next):
        carrier = {name: job.fields[name].decode("latin-1") for name in propagate.get_global_textmap().fields if name in job.fields}
        token = context.attach(propagate.extract(carrier, context.Context()))
        try:
            with tracer.start_as_current_span(f"process {job.queue}", kind=trace.SpanKind.CONSUMER):
                call_next()
        finally:
            context.detach(token)
