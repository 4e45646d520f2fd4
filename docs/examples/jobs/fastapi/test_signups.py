"""These tests need no cluster. Run them with: pytest"""

import asyncio
import json
from collections.abc import Iterator
from datetime import timedelta
from unittest.mock import patch

import httpx
import pytest
from fastapi.testclient import TestClient
from opentelemetry import baggage, context, trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from signups import create_app, handlers
from tracing import Tracing

from quorumlog import Canceled
from quorumlog.testing import FakeJobs

ADA = {"email": "ada@example.com"}


@pytest.fixture
def jobs() -> FakeJobs:
    return FakeJobs(middleware=[Tracing()])


@pytest.fixture
def web(jobs: FakeJobs) -> Iterator[TestClient]:
    with TestClient(create_app(jobs, httpx.AsyncClient())) as client:
        yield client


def subjects_sent(jobs: FakeJobs, days: int = 0) -> list[str]:
    subjects = []

    def accept(request: httpx.Request) -> httpx.Response:
        subjects.append(json.loads(request.content)["subject"])
        return httpx.Response(200)

    mail_api = httpx.AsyncClient(base_url="https://mail.example.com", transport=httpx.MockTransport(accept))
    jobs.drain("signups", handlers(mail_api), until=timedelta(days=days))
    return subjects


def test_new_user_is_welcomed_and_later_reminded(web: TestClient, jobs: FakeJobs) -> None:
    web.post("/users", json=ADA)
    assert subjects_sent(jobs) == ["Welcome"]
    assert subjects_sent(jobs, days=1) == ["Please confirm your address"]


def test_confirmation_cancels_the_reminder(web: TestClient, jobs: FakeJobs) -> None:
    web.post("/users", json=ADA)
    web.post("/confirmations", json=ADA)
    assert [each.job.type for each in jobs.recorded("signups")] == ["welcome"]


def test_outage_is_reported(web: TestClient, jobs: FakeJobs) -> None:
    jobs.fail_next_send()
    assert web.post("/users", json=ADA).status_code == 503


def test_double_click_starts_one_export_with_progress(web: TestClient, jobs: FakeJobs) -> None:
    percents = []

    async def poll(user: int, page: int) -> None:
        percents.append(web.get("/exports/17").json()["percent"])

    assert web.get("/exports/17").status_code == 404
    first = web.post("/exports/17").json()
    assert web.post("/exports/17").json() == {"id": first["id"], "added": False}
    with patch("exports.write_page", poll):
        jobs.drain("exports", handlers(httpx.AsyncClient()))
    assert percents == list(range(0, 100, 10))
    assert web.get("/exports/17").json() == {"state": "done", "percent": None, "file": "export-17.csv"}


def test_running_export_can_be_canceled(web: TestClient, jobs: FakeJobs) -> None:
    async def cancel(user: int, page: int) -> None:
        assert web.delete("/exports/17").json() == {"canceled": True}
        await asyncio.Event().wait()

    web.post("/exports/17")
    with patch("exports.write_page", cancel), pytest.raises(Canceled):
        jobs.drain("exports", handlers(httpx.AsyncClient()))
    assert web.get("/exports/17").json()["state"] == "canceled"
    assert web.post("/exports/17").json()["added"]


def test_one_trace_leads_to_the_mail(web: TestClient, jobs: FakeJobs) -> None:
    exporter = InMemorySpanExporter()
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    trace.set_tracer_provider(provider)
    web.post("/users", json=ADA)
    subjects_sent(jobs)
    spans = sorted(exporter.get_finished_spans(), key=lambda span: span.start_time or 0)
    names = [span.name for span in spans if span.context.trace_id == spans[-1].context.trace_id]
    assert names == ["send signups", "process welcome", "send signups", "process mail"]


def test_tracing_keeps_the_fields_of_a_job(jobs: FakeJobs) -> None:
    token = context.attach(baggage.set_baggage("tenant", "acme"))
    jobs.queue("flights").send_all([{"baggage": "2 bags"}, {}])
    context.detach(token)
    assert [each.job.text("baggage") for each in jobs.recorded("flights")] == ["2 bags", "tenant=acme"]
