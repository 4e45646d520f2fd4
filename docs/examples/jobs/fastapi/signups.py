"""A web application with mail jobs and a tracked export, whose worker shares its event loop and its HTTP client.

Start it with: MAIL_API=https://mail.example.com uvicorn --factory signups:from_environment
"""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import timedelta

import httpx
from exports import EXPORT, export_routes, run_export
from fastapi import FastAPI, HTTPException
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor
from pydantic import BaseModel
from tracing import Tracing

from quorumlog import Job, JobCounts, JobRouter, Jobs, JobType, SendError


class User(BaseModel):
    email: str


@dataclass
class Mail:
    to: str
    subject: str


WELCOME = JobType("welcome", User)
REMINDER = JobType("reminder", User)
MAIL = JobType("mail", Mail)


def handlers(mail_api: httpx.AsyncClient) -> JobRouter:
    router = JobRouter().on(EXPORT, run_export)

    @router.on(WELCOME)
    def welcome(user: User, job: Job) -> None:
        job.follow_up("signups", MAIL.job(Mail(user.email, "Welcome")))

    @router.on(REMINDER)
    def remind(user: User, job: Job) -> None:
        job.follow_up("signups", MAIL.job(Mail(user.email, "Please confirm your address")))

    @router.on(MAIL)
    async def deliver(mail: Mail, job: Job) -> None:
        response = await mail_api.post("/messages", json={"to": mail.to, "subject": mail.subject})
        response.raise_for_status()

    return router


def create_app(jobs: Jobs, mail_api: httpx.AsyncClient) -> FastAPI:
    signups = jobs.declare("signups", lazy=True)
    exports = jobs.declare("exports", tracked=True, lazy=True)

    @asynccontextmanager
    async def lifespan(app: FastAPI) -> AsyncIterator[None]:
        async with mail_api, jobs:  # The jobs close first, because their handlers need the HTTP client.
            await jobs.worker(signups, exports, concurrency=8).astart(handlers(mail_api))
            yield

    app = FastAPI(lifespan=lifespan)
    app.include_router(export_routes(exports))

    @app.post("/users", status_code=202)
    async def sign_up(user: User) -> None:
        try:
            await signups.aschedule(user.email, timedelta(days=1), REMINDER.job(user))
            await signups.asend(WELCOME.job(user))
        except SendError as error:
            raise HTTPException(503, "Please try again later.") from error

    @app.post("/confirmations")
    async def confirm(user: User) -> None:
        await signups.acancel(user.email)

    @app.get("/jobs")
    async def counts() -> JobCounts:
        return await signups.acounts()

    return app


def from_environment() -> FastAPI:
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(ConsoleSpanExporter()))
    trace.set_tracer_provider(provider)
    return create_app(Jobs(middleware=[Tracing()]), httpx.AsyncClient(base_url=os.environ["MAIL_API"]))
