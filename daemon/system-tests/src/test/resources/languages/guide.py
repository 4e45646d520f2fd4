"""Surrounds the lines of docs/develop/job-applications.md, and prints each span."""

import os

from opentelemetry.sdk.trace import SpanProcessor, TracerProvider
from opentelemetry.trace import set_tracer_provider
from quorumlog import Jobs


def say(line):
    os.write(1, f"{line}\n".encode())


def deliver(to):
    say(f"to {to}")


class Printer(SpanProcessor):
    def on_end(self, span):
        parent = span.parent.span_id if span.parent else 0
        say(f"span {span.context.trace_id:032x} {parent:016x} {span.context.span_id:016x} {span.name}")


provider = TracerProvider()
provider.add_span_processor(Printer())
set_tracer_provider(provider)
jobs = Jobs()

LINES_OF_THE_PAGE

say(f"backlog {backlog}")
traced.declare("node", lazy=True)
relay = JobRouter().on(WELCOME, lambda welcome, job: job.follow_up("node", WELCOME.job(welcome)))
traced.worker(traced.declare("python")).run(relay)
