"""An export that a double click starts once, whose progress can be polled, and that can be canceled."""

import asyncio
from dataclasses import dataclass

from fastapi import APIRouter, HTTPException

from quorumlog import Job, JobState, JobType, Queue

PAGES = 10


@dataclass
class Export:
    user: int


@dataclass
class ExportStatus:
    state: JobState
    percent: int | None
    file: str | None


EXPORT = JobType("export", Export)


async def write_page(user: int, page: int) -> None:
    await asyncio.sleep(0.5)  # Your slow work goes here.


async def run_export(export: Export, job: Job) -> None:
    for page in range(PAGES):
        job.set_progress(100 * page // PAGES)
        await write_page(export.user, page)  # Canceling the job raises CancelledError here.
    job.set_result(f"export-{export.user}.csv")


def export_routes(exports: Queue) -> APIRouter:
    routes = APIRouter()

    @routes.post("/exports/{user}", status_code=202)
    async def start(user: int) -> dict[str, str | bool]:
        handle = await exports.asubmit(EXPORT.job(Export(user)), key=f"export-{user}")
        return {"id": handle.id, "added": handle.added}

    @routes.get("/exports/{user}")
    async def poll(user: int) -> ExportStatus:
        status = await exports.job(f"export-{user}").astatus()
        if status.state == "unknown":
            raise HTTPException(404, "There is no recent export.")
        return ExportStatus(status.state, status.progress, status.result() if status.state == "done" else None)

    @routes.delete("/exports/{user}")
    async def cancel(user: int) -> dict[str, bool | None]:
        return {"canceled": await exports.job(f"export-{user}").acancel("scheduled", "ready", "running", "retrying")}

    return routes
