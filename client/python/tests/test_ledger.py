"""Runs ledger.txt, whose header explains the steps."""

import unittest
from typing import Any

import shared_cases

from quorumlog import Job
from quorumlog._worker.confirmation import Confirmation
from quorumlog._worker.held_job import ACTIVE, IN_HANDLER, HeldJob, Renewal
from quorumlog._worker.ledger import Ledger
from quorumlog._worker.permit import Permit
from quorumlog._worker.report import Report


class Scenario:
    def __init__(self) -> None:
        self.runs: list[Job] = []
        self.names: list[str] = []
        self.sent_renewals: dict[str, Renewal] = {}
        self.confirmations: dict[str, Confirmation] = {}
        self.now = 0
        self.slept = 0
        self.permit = Permit()
        self.ledger = Ledger(2, self.start, lambda: self.now, self.permit, lambda: self.now + self.slept)
        self.apply(["begin-read"])

    def answer(self, words: list[str]) -> list[str]:
        match words:
            case ["slots"]:
                return [str(self.ledger.free_slots())]
            case ["reports"]:
                return [f"{job.id}:{report.kind}{self.at(name)}" for job, name, report, _ in self.ledger.reports()]
            case ["answers"]:
                return [f"{job_id}:{each.answer or 'open'}" for job_id, each in self.confirmations.items()]
            case ["announced"]:
                return ["all" if self.ledger.are_all_announced() else "not-all"]
            case ["hung-too-long"]:
                return [job.id for job in self.ledger.hung_too_long(lambda job: 29)]
            case ["needs-cluster"]:
                return ["yes" if self.ledger.needs_cluster() else "no"]
            case ["renewals"]:
                return [each.job.id + self.at(each.consumer) for each in self.ledger.renewals()]
            case ["permit"]:
                return ["taken" if self.permit.lock.locked() else "free"]
            case ["blocked"]:
                return list(self.ledger.blocked_queues())
            case ["starts"]:
                return [run.id for run in self.runs]
            case ["signaled"]:
                return [run.id for run in self.runs if run.canceled.is_set()]
        self.apply(words)
        return self.jobs()

    def apply(self, words: list[Any]) -> None:
        ledger = self.ledger
        match words:
            case ["begin-read"]:
                name = ledger.begin_read()
                if name not in self.names:
                    self.names.append(name)
            case ["end-read"]:
                ledger.end_read()
            case ["deliver", *ids]:
                ledger.on_delivered(self.deliveries(ids))
            case ["isolate", *ids]:
                assert ledger.acquire_permit()
                ledger.on_isolated_read(self.deliveries(ids))
            case ["defer", job_id, mebibytes]:
                ledger.defer(self.held(job_id), int(mebibytes) << 20)
            case ["expire"]:
                ledger.expire(lambda job: 30)
            case ["end-closing"]:
                ledger.end_closing()
            case ["abandon"]:
                ledger.abandon()
            case ["leave", job_id]:
                ledger.leave_handler(self.held(job_id))
            case ["end", job_id, kind, *_]:
                ledger.end_run(self.held(job_id), None if kind == "none" else Report(kind), self.observe(words))
            case ["fail-hung", job_id, *_]:
                ledger.fail_as_hung(self.held(job_id), Report("fail"), self.observe(words))
            case ["confirm" | "no-effect" as reply, job_id]:
                ledger.on_confirmed([self.held(job_id)], reply == "confirm")
            case ["no-reply", job_id]:
                ledger.on_uncertain(self.held(job_id).reports[0])
            case ["full"]:
                ledger.on_cluster_full()
            case ["announce", job_id]:
                ledger.on_announced(self.confirmations[job_id])
            case ["unconfirmed", exist]:
                ledger.set_unconfirmed_reports(exist == "yes")
            case ["send-renewals"]:
                self.sent_renewals = {each.job.id: each for each in ledger.renewals()}
            case ["renewed" | "lost" as reply, job_id]:
                ledger.on_renewal(self.sent_renewals[job_id], reply == "renewed")
            case ["retire", number]:
                ledger.retire(self.names[int(number) - 1])
            case ["pass", seconds]:
                self.now += int(seconds)
                ledger.enforce_time_limits()
            case ["sleep", seconds]:
                self.slept += int(seconds)
            case ["close"]:
                ledger.close()
            case ["cancel-all"]:
                ledger.cancel_all()
            case _:
                raise AssertionError(f"unknown step {words}")

    def deliveries(self, ids: list[str]) -> list[HeldJob]:
        return [HeldJob("mail", job_id, {}, self.names[-1], timeout=30) for job_id in ids]

    def observe(self, words: list[str]) -> Confirmation | None:
        if words[-1] != "observed":
            return None
        self.confirmations[words[1]] = Confirmation(False)
        return self.confirmations[words[1]]

    def start(self, held: HeldJob) -> Job:
        self.runs.append(Job(held.queue, held.id, {}, lambda: 1))
        self.runs[-1]._time_limit = 60
        return self.runs[-1]

    def held(self, job_id: str) -> HeldJob:
        return self.ledger.select(lambda job: job.id == job_id)[0]

    def at(self, consumer: str) -> str:
        return f"@{self.names.index(consumer) + 1}"

    def jobs(self) -> list[str]:
        return [describe(job) for job in self.ledger.select(lambda job: True)]


def describe(job: HeldJob) -> str:
    ownership = "" if job.ownership == "owned" else f",{job.ownership}"
    cause = f",cause={job.cancellation}" if job.state in IN_HANDLER and job.cancellation else ""
    overdue = ",overdue" if job.state in ACTIVE and job.is_overdue else ""
    return f"{job.id}:{job.state}{ownership}{cause}{overdue}"


def joined(words: list[str]) -> str:
    return " ".join(words) or "none"


class LedgerTest(unittest.TestCase):
    def test_transitions(self) -> None:
        for name, *steps in shared_cases.cases("ledger.txt"):
            with self.subTest(name):
                self.follow(steps)

    def follow(self, steps: list[str]) -> None:
        scenario = Scenario()
        for step in steps:
            event, _, expected = step.partition(" -> ")
            expected = expected or joined(scenario.jobs())
            self.assertEqual(expected, joined(scenario.answer(event.split())), step)
